"""Polis-style viewpoint surveys ("conversations", 观点征集) and the arguments for and against proposals.

Residents agree or disagree with short statements and are clustered into opinion groups (`groups`), which also rank
a proposal's `arguments`. Read `models.py` first, then `actions.py` and `closing_actions.py`.
"""
