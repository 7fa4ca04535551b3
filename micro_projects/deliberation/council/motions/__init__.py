"""Council motions and voting on them.

Start with `actions.py` (moving and seconding), then `vote_actions.py` (calling, casting and declaring a vote) and
`vote_effects.py` (applying the result). Secret ballots are in the sibling package `secret_votes`.
"""
