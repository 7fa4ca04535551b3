"""Audit samples: an auditor randomly draws voters marked as having voted and asks whether they really did.

Start with `actions.py`.
"""
