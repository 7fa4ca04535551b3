"""Printed notices on notice boards: which are posted and which are missing or damaged.

Residents report a problem and a community worker confirms it. Start with `actions.py`.
"""
