"""Secret votes (无记名表决) in council sessions.

Ballots are encrypted to a key pair made for that vote, then shuffled and opened when the result is declared. Start
with `actions.py`; `keys.py` handles the private key.
"""
