"""Acceptance of finished work (X8).

Owns the acceptance checklist, rectification of failed items, handover and residents' feedback. Start with
`actions.py`; `checklist_actions.py` handles the individual checklist items.
"""
