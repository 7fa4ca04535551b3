"""Contracts, pauses of work and variations (X4-X6).

Owns the signed contract with its payment plan and every later change to it. Start with `actions.py`, then
`variation_actions.py` and `pause_actions.py`.
"""
