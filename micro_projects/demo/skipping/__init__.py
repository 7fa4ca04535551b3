"""Skip a demo community to its next phase.

No fixed script can know what a visitor has done. So the `*_tasks` modules read from the database what is waiting, and
`runner.py` has simulated users do it through the pages while the clock advances.
"""
