"""The supervisor's mobile task list and offline forms.

Start with `views.py`; `answering.py` describes the protocol.
"""
