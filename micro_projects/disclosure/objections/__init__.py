"""Objections (异议) to public notices: filing, assignment, decisions and appeals.

An open objection holds back its subject's next step. Start with the state machine in `rules.py`, then `actions.py`
(the objector's side) and `decision_actions.py` (the handler's).
"""
