"""Proposals (第一议 提议), from draft to the sub-district's approval.

Owns drafting, seconding, screening, text versions, ballot conditions and approval decisions. Start with the state
machine in `proposal/rules.py`, then `proposal/actions.py`.
"""
