"""The `funds` blueprint; its routes are in the `*views.py` modules of this package."""

from flask import Blueprint

bp = Blueprint("funds", __name__)
