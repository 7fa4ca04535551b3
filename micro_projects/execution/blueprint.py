"""The `projects` blueprint; its routes are in the `*views.py` modules of this package."""

from flask import Blueprint

bp = Blueprint("projects", __name__)
