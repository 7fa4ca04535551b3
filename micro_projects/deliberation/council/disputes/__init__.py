"""What is particular to the disputes of a meeting. The mechanism is `community/inbox/disputes`.

Start with `records.py`.
"""
