"""The package's blueprint. Routes are in the ``*views.py`` modules."""

from flask import Blueprint

bp = Blueprint("bank", __name__)
