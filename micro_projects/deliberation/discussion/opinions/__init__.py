"""Professional opinions on a proposal's legality, feasibility and price (P7).

Read `rules.py` first, then `actions.py`. `price_rows.py` parses itemised prices.
"""
