"""What a contractor owes after its contract ended early (X3).

Owns the amounts owed, repaid and written off. Start with `queries.py`; `payments/advance_actions.py` posts repayments.
"""
