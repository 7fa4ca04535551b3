"""The package's blueprint."""

from flask import Blueprint

bp = Blueprint("bulk", __name__)
