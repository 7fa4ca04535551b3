"""Voter samples: voters marked as having voted are drawn and asked whether they really did.

An auditor draws publicly (`actions.py`). After every residents' count, the server draws the voters whom members ask
before the result is adopted (`check_actions.py`).
"""
