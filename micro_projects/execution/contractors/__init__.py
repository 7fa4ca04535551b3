"""The register of contractors (承接单位).

Owns contractor details, their representatives, performance records and suspensions. Start with `models.py`, then
`actions.py` for registration.
"""
