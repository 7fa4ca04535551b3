"""The resident roll (名册): file imports, individual changes and search.

Start with `importer.py`, which drives an import: `file.py` parses, `comparing.py` compares, `sealing.py` encrypts
and `import_actions.py` writes. `resident_actions.py` changes single residents, and `search.py` finds them through
blind indexes.
"""
