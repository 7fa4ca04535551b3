"""The neighbourhood exchange (大邻里联盟), which matches residents' needs with partner organisations.

Owns partner agreements, their offers and needs. Start with the state machines in `rules.py`.
"""
