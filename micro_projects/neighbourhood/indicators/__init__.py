"""Performance indicators (考核评价), computed from the records of each community and year.

Owns the indicator definitions and stored turnout counts. Start with `rules.py`.
"""
