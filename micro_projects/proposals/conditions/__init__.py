"""Conditions a proposal must meet before it goes on the ballot (P10).

Owns risk assessments, the site owner's consent and the maintainer's commitment. Start with `rules.py`.
"""
