"""The public transparency log, and the tables and rules for notices and random draws.

Start with `disclosing.py`, through which every entry is appended, then `models.py`.
"""
