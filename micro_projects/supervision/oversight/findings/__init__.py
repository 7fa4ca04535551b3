"""Findings, their written answers and reviews, and the payment holds based on them. Start with `actions.py`."""
