"""Consultative forums (协商会): talks, hearings, consultations and open spaces.

Owns how participants are chosen, the points they raise and the published feedback on each. A forum takes no
decisions. Read `rules.py` first, then `actions.py`; `draw_rules.py` is the stratified random draw.
"""
