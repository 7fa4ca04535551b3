"""The viewpoints blueprint. Its routes are in the ``*views.py`` modules of this package and its subpackages."""

from flask import Blueprint

bp = Blueprint("viewpoints", __name__)
