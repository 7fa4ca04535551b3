"""Atom feeds, iCalendar files and sitemaps.

Start with `views.py`; `atom.py` and `calendars.py` write the formats.
"""
