"""Selection of supervisors: the call, the random draw, seating and replacement. Start with `seat_actions.py`."""
