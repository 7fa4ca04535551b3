"""Providers that an officer invites, and what staff entered for those that worked on paper before 2.0.

Start with `actions.py`.
"""
