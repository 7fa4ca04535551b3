"""The `notices` blueprint. Its routes are in the `*views.py` modules below this folder."""

from flask import Blueprint

bp = Blueprint("notices", __name__)
