"""The core of a council session: its tables, state machines, quorum rules and lifecycle.

Read `rules.py` first, then `actions.py`. `state.py` loads the `SessionState` that most council commands and pages
work from.
"""
