"""The notifications blueprint. Its routes are in this package's ``*views.py`` modules."""

from flask import Blueprint

bp = Blueprint("letters", __name__)
