"""Small purchases, repairs and self-run activities, reimbursed against receipts.

Start with `actions.py`: it takes the usual project, milestone and payment transitions, several per form.
"""
