"""Printable PDFs of notices and log entries.

A notice's PDFs ("sheets") are generated after signing and stored. Start with `pdf_generation.py`; `data.py` builds the
template data.
"""
