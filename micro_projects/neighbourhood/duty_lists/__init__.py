"""Duty lists and service lists (清单).

A duty list says which unit handles which problem and how fast; a service list says what is offered and to whom.
Both are imported from spreadsheets and published in editions. Start with `models.py`.
"""
