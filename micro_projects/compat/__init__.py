"""Backward compatibility for programs written against earlier releases (docs/reference/compatibility.md).

Start with `imports.py`, which serves the aliases in `moved_modules.txt` and `moved_names.txt`.
"""
