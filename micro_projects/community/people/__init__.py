"""People: accounts, sign-in, staff roles and the resident roll.

Start with `models.py`, then `queries.py` (loading an `Actor`) and `actions.py`. Personal data is encrypted per
person. The subpackages cover sign-in, activation codes, the roll, residents' requests and data retention.
"""
