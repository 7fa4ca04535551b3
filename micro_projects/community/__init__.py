"""The community's shared records: administrative areas, people, files, notifications and the audit trail.

Start with `places/models.py` and `people/models.py`. `files` stores uploads, `inbox` holds notifications,
`messaging` sends messages outside the application, and `audit_trail` records who did what.
"""
