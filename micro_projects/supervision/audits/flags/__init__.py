"""The auditor's dashboard: red flags, the audit-trail viewer and unmasking.

Start with `catalogue.py`, which lists every flag.
"""
