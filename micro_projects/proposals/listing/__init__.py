"""Derived tables for listing and counting a cycle's proposals quickly.

Triggers maintain them; start with `models.py`.
"""
