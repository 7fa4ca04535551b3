"""Residents' self-service requests: registration, password recovery, and changes of phone, name or household.

Most need staff to check the person's identity. Start with `actions.py`, or `join_actions.py` for the joining link.
"""
