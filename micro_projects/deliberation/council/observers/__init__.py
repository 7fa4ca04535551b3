"""Observers (旁听): residents who sign up to attend a council session.

Seats are first come, first served, with a waiting list. Start with `actions.py`.
"""
