"""The Method of Equal Shares (MES): voters split the budget equally and jointly buy the projects they support.

Start with `method.py`, then `purchase_loop.py` (the purchase loop) and `plain.py` (its simplest implementation). Terms
used throughout: the *start* is the per-voter budget; a *price* is the most any supporter pays for a project; *ρ* is
that price per unit of cost, and 1/ρ its effective votes; a *raise* is one Add1 increase of the start; projects are
identified by their *place* (index) in the data.
"""
