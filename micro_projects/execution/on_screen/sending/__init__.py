"""Whether a released payment has left the account (X7).

Owns the record of sending, and the hold on payments to a contractor that has left. Start with `queries.py`.
"""
