"""The ballot pages shared by all voting channels: choose, filter, compare, review and cast.

Start with `pages.py`; `views.py` has the routes for signed-in voters.
"""
