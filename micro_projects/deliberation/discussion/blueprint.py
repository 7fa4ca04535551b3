"""The discussion blueprint. Its routes are in the ``*views.py`` modules of this package and its subpackages."""

from flask import Blueprint

bp = Blueprint("deliberation", __name__)
