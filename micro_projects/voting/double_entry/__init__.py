"""Double entry of paper ballots: two members of staff enter each ballot and a third person settles any disagreement.

A *pass* is one worker's entry session, by keyboard or file. Start with `actions.py`; the models are in
`voting.paper`.
"""
