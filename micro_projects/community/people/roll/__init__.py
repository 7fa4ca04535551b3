"""The resident roll (名册): file imports, individual changes and search.

Start with `importer.py`, which drives an import: `file_parser.py` parses, `import_comparison.py` compares,
`import_encryption.py` encrypts and `import_actions.py` writes. `resident_actions.py` changes single residents, and
`search.py` finds them through blind indexes.
"""
