"""Administrative areas (district › sub-district › community › grid), their maps, and the working-day calendar.

Start with `models.py` and `queries.py`. `calendar_rules.py` computes deadlines in working days, and `map_rules.py`
validates maps.
"""
