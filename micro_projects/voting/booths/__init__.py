"""Voting booths: announced shifts at which a worker checks voters in, and the tablet on which they vote.

Start with `actions.py`. The models and rules are in `voting.codes`.
"""
