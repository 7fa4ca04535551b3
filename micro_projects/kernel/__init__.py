"""Framework-free building blocks: no Flask, no database, and the time is passed in.

Start with `refusal.py` (business-rule errors), `actor.py`, `state_machine.py` and `money.py`, which every package
uses. `hooks.py` and `jobs.py` define the extension points, and `tlog` the public log's formats.
"""
