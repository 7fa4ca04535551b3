"""The resident roll (名册): file imports, individual changes and search.

Start with `renewing.py`, which drives an import: `file.py` parses, `comparing.py` compares, `sealing.py` encrypts
and `renewal_actions.py` writes. `resident_actions.py` changes single residents, and `search.py` finds them through
blind indexes.
"""
