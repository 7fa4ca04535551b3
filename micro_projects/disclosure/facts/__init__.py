"""Presentation of the structured facts in log entries: labels, formatted values and tables.

Start with `layout.py`. `redactable_parts.py` separates names and user text so that they can be redacted individually.
"""
