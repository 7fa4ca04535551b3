"""Initial setup: creates a district's areas, staff roles and council seats from a workbook, and adds to them later.

Also imports public holidays. `sheets.py` and `plan_builder.py` turn the workbook into a `Plan`; start with
`actions.py`, which applies it.
"""
