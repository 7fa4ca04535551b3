"""The `open_data` blueprint. Its routes are in the `*views.py` modules below this folder."""

from flask import Blueprint

bp = Blueprint("open_data", __name__)
