"""The delivery blueprint. Its routes are in this package's ``*views.py`` modules."""

from flask import Blueprint

bp = Blueprint("delivery", __name__)
