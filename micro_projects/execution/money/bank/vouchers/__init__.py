"""Accounting vouchers (记账凭证) and the invoice register, exported for the treasury's books.

Start with `rules.py`.
"""
