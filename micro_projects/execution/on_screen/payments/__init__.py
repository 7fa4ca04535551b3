"""Payments to contractors (X7).

Owns payment requests, their conditions, reversals and the recovery of advances. Start with `actions.py`, then
`conditions.py`.
"""
