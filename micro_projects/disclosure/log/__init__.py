"""The public transparency log, and the tables and rules for notices and random draws.

Start with `writer.py`, through which every entry is appended, then `models.py`.
"""
