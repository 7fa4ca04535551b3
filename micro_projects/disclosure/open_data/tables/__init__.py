"""A cycle's open data tables, derived only from its log entries.

Start with `dataset.py`. The `*_rows.py` modules produce the rows, `tables.py` writes them and `dictionary.toml`
defines the columns.
"""
