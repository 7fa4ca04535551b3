"""Departures from the plan (与计划不符事项): real events that break no invariant, disclosed instead of refused.

The log entry is the only record, so redactions and evidence bundles cover it. Start with `actions.py`.
"""
