"""Session minutes: generated automatically, corrected by members, signed and published.

Start with `actions.py` for the workflow. The ``drafting*`` modules turn a session's records into text.
"""
