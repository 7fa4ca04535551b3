"""Monthly and annual financial statements and the year-end closing.

Owns statement totals, closed periods and carry-over between cycles. Start with `calculation.py`, then
`closing_actions.py`.
"""
