"""What any project's record adds up to, whoever wrote it: papers, steps on screen or an import.

Readers use `queries.py`. Start with `rules.py`, then `balances.py` and one class in `kinds/`.
"""
