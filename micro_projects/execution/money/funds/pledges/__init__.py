"""Contributions to projects from organisations and residents.

Owns pledges, the money received under them and proportional refunds. Start with `actions.py`.
"""
