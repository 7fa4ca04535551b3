"""The `evidence` blueprint. Its routes are in `views.py`."""

from flask import Blueprint

bp = Blueprint("evidence", __name__)
