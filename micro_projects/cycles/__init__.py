"""Budget cycles (周期): one community's year of participatory budgeting.

Owns the cycle, its dated phases and its rules (`Ruleset`), which are frozen when the cycle opens (C1–C3). Start with
`actions.py`; the default rules are in `ruleset/definition.py`.
"""
