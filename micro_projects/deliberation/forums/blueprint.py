"""The forums blueprint. Its routes are in the package's ``*views.py`` modules."""

from flask import Blueprint

bp = Blueprint("forums", __name__)
