"""Post-delivery evaluations: randomly drawn residents say whether a project solved the problem (X10).

Also reports solved rates by kind, contractor and community. Start with `actions.py` and `rules.py`.
"""
