"""Petitions (开会要求) by members or residents that require the council to convene a session.

The code calls a petition a `Petition`. Start with `actions.py`; its queries are in
``sessions/petition_queries.py``.
"""
