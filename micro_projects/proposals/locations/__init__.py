"""Map positions of proposals.

Owns setting a proposal's point or grid and showing proposals on a map. Start with `models.py`.
"""
