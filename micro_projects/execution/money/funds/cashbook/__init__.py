"""The plain statement of a year's receipts, payments and balance (资金收支明细). Start with `rules.py`."""
