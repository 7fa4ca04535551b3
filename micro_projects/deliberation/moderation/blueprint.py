"""The moderation blueprint. Its routes are in the package's ``*views.py`` modules."""

from flask import Blueprint

bp = Blueprint("conduct", __name__)
