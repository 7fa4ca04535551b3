"""The community's shared records: administrative areas, people, files, notifications and the audit trail.

Start with `places/models.py` and `people/models.py`. `files` stores uploads, `letters` is the notification inbox,
`delivery` sends messages outside the application, and `journal` is the audit trail.
"""
