"""Posting and releasing public notices (公示), and the pages for notices, log entries and random draws.

Start with `actions.py`; `page_queries.py` loads the data for the pages.
"""
