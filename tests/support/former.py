"""What only earlier releases wrote. Its labels and schemas stay for their data, but no test can exercise it."""

from pathlib import Path

FORMER = frozenset(Path(__file__).with_suffix(".txt").read_text(encoding="utf-8").splitlines())
"""Lines such as ``the act project.purchase`` and ``the disclosure project.receipts``."""
