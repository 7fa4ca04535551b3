"""Printed notices on notice boards: which are posted and which are missing or damaged.

Residents report a problem and a community worker confirms it (`actions.py`). A posting that was registered late counts
from its own day once a second person confirms that (`proof_actions.py`).
"""
