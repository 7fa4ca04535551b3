"""Simulation: compare what each counting rule would have funded from a past round or an uploaded file.

Start with `runner.py`; the comparison itself is in `counting.comparing`.
"""
