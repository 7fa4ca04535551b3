"""Readers for the source being verified: a ZIP, a folder or a URL.

All input is untrusted, so every read is bounded. Start with `sources.py`; `record.py` defines the common interface.
"""
