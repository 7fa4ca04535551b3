"""Log formats and Prometheus metrics for operators. Owns no tables. Start with `metrics.py`."""
