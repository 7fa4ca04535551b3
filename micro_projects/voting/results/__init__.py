"""A round's result: adopting or voiding it (P12), posting it (P13), its pages and files, and lookup by receipt.

Start with `actions.py`.
"""
