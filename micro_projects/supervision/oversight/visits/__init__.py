"""Supervisors' site visits, their guide and their final reports. Start with `actions.py`."""
