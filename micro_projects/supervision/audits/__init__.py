"""Audits: scope and term, red flags, random samples, working papers and the public report.

Auditors' views of masked names and private files are recorded and publicly counted. Start with `machine.py` and
`actions.py`.
"""
