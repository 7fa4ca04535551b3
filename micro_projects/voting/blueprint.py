"""The voting blueprint. Its routes are in the ``*views.py`` files under this package."""

from flask import Blueprint

bp = Blueprint("voting", __name__)
