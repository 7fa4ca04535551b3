"""Treasury budget codes for grants and payments.

Owns the budget item and the functional and economic classes under which money is booked. Start with `rules.py` for
the formats, then `queries.py` for how a payment inherits its codes.
"""
