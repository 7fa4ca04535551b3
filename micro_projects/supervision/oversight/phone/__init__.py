"""The supervisor's mobile task list and offline forms.

Start with `views.py`; `submissions.py` describes the protocol.
"""
