"""The package's blueprint; its pages are in every ``*views.py`` below this folder."""

from flask import Blueprint

from micro_projects.front.place_names import called

bp = Blueprint("front", __name__)
bp.add_app_template_filter(called)
