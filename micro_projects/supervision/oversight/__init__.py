"""Resident supervision of projects: supervisors drawn at random, site visits, findings and payment holds (X2, X7).

Start with `machine.py` and `rules.py`, then `supervisors/seat_actions.py` and `findings/actions.py`.
"""
