"""Render a bundle's `index.html` from its signed log entries alone, with the standard library only.

The application and `verify` call the same function, `page.render_page`, so any edit to the page is detected.
Published bundles must keep rendering byte for byte: change wording by appending a revision to `vocabulary.json`
(`scripts/page_vocabulary.py`), and make any other change depend on that revision.
"""
