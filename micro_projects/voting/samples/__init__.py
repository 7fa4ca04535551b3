"""Voter samples: voters marked as having voted are drawn and asked whether they really did.

An auditor draws publicly (`actions.py`). Under the batch rule `vote_check`, the server picks the sample that a second
person checks before the result is adopted (`check_actions.py`).
"""
