"""Search for proposals similar to one being written.

Owns the term index and the ranking. Start with `rules.py`.
"""
