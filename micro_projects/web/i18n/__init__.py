"""Locale selection and translated messages.

Start with `locale.py`. `messages.py` defines `Sentence`, a message that is stored and translated later.
"""
