"""Paper ballots: printing the sheets, handing them out, registering them at the counter and accounting for each.

A sheet has a numbered *stub*, cut off when it is handed in, and a ballot part with an unrelated random *serial*.
Start with `models.py`. Entering the ballots is in `voting.double_entry`.
"""
