"""Procurement exports in the Open Contracting Data Standard (OCDS) and its infrastructure variant, OC4IDS.

Start with `releases.py`, which turns log entries into releases; `package.py` and `oc4ids.py` write the files.
"""
