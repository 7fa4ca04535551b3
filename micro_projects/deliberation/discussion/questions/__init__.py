"""Questions about a proposal, addressed to a staff role or the author, each with one public answer and a deadline.

Start with `actions.py`; `jobs.py` sends reminders and publishes missed deadlines.
"""
