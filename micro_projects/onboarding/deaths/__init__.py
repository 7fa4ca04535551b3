"""An office holder's death: confirming it, replacing them, and reversing a mistake.

Start with `actions.py`.
"""
