"""Delivery of approved projects: procurement, contracts, milestones, payments, acceptance and settlement.

This package owns a project from its approval to the end of its warranty (steps X1-X11 in docs/procedure/), the
ledger (`funds`) and bank reconciliation (`bank`). Start with `project/machine.py` for the states, then read
`actions.py` in the subpackage for the step you need.
"""
