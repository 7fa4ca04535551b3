"""Milestones and their evidence (X5).

Owns submission, inspection and verification of work, and the monthly progress notice. Start with `actions.py`.
"""
