"""Decrypting (*opening*) a closed round's ballots and counting them (P11).

Start with `actions.py`. The counting rules themselves are in `voting.counting`.
"""
