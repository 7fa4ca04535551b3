"""Photos attached to proposals.

Owns adding, removing and publishing them. Start with `actions.py`.
"""
