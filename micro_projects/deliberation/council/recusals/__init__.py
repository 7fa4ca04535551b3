"""Conflicts of interest: members' declared interests and their recusal (回避) from agenda items.

Start with `actions.py`. `conflict_detection.py` detects conflicts automatically, and the ``interest_*`` modules
manage the register of interests.
"""
