"""Text versions of proposals.

Owns corrections after submission, version comparison and deadlines for demanded new versions. Start with
`actions.py`.
"""
