"""Pages that combine data from many packages: home, community, cycle, task list, search and personal data.

Also owns the search index and the base template's navigation. Start with `views.py`; `pages.py` builds the template
contexts.
"""
