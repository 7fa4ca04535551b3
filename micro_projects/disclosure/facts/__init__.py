"""Presentation of the structured facts in log entries: labels, formatted values and tables.

Start with `view.py`. `own_parts.py` separates names and user text so that they can be redacted individually.
"""
