"""Procurement (X3): invitations, sealed quotations, their opening and the award.

Also owns the detection of related bidders and conflicts of interest. Start with `actions.py`, then
`opening_actions.py` and `award_actions.py`.
"""
