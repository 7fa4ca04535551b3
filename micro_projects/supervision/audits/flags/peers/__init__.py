"""Red flags that compare with peers across the district.

`queries.load_records` reads plain rows, and `checks.find_leads` applies the pure rules to them.
"""
