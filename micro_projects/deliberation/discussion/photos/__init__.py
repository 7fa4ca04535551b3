"""Photos attached to comments and questions, which are hidden together with their text.

`actions.py` stores them and `views.py` serves them.
"""
