"""Reversals ("strikes") of wrongly recorded income.

Owns the two-person process that undoes a contribution, repaid advance or top-up with opposite postings. Start with
`actions.py`; `obstacle` in `queries.py` lists what prevents a reversal.
"""
