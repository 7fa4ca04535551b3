"""A standalone witness (见证人): an independent party that cosigns only checkpoints extending the last it saw.

Start with `command.py`. `polling.py` polls a log, `http_server.py` serves requests from logs, and `cosigning.py` has
the rule they share.
"""
