"""Providers that an officer invites, and the paper documents that staff enter on their behalf.

Start with `actions.py`.
"""
