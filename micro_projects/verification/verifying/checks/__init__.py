"""The verifier's checks, one per module (docs/reference/evidence-bundle.md).

Each yields report lines. Start with `runner.CHECKS`, which lists them in order, and `entry_runner.py`.
"""
