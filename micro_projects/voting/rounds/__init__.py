"""The core of a voting round: models, state machine, frozen roll, keys and casting.

Casting writes a *roll mark* (that the voter voted) and a *sealed* (encrypted) ballot; after closing, ballots are
*opened* (decrypted) into anonymous cast-vote records. Start with `models.py` and `rules.py`, then `casting.py`.
"""
