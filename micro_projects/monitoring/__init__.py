"""The server's health, the security log, log formats and metrics. Owns no tables. Start with `health.py`."""
