"""The places blueprint. Its routes are in this package's ``*views.py`` modules."""

from flask import Blueprint

bp = Blueprint("places", __name__)
