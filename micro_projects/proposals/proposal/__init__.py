"""The core of proposals: models, state machine, text versions and author actions.

Start with `machine.py`, then `actions.py`.
"""
