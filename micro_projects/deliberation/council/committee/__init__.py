"""The standing committee (常务委员会), to which the full council may delegate limited decisions.

Start with `rules.py` for what can be delegated, then `actions.py`. `limits.py` keeps committee sessions within the
mandate.
"""
