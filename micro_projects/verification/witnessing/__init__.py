"""A standalone witness (见证人): an independent party that cosigns only checkpoints extending the last it saw.

Start with `command.py`. `watching.py` polls a log, `answering.py` serves requests from logs, and `cosigning.py` has
the rule they share.
"""
