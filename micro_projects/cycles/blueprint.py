"""The package's blueprint. Routes are in the ``*views.py`` modules."""

from flask import Blueprint

from micro_projects.cycles.labels import format_cycle, format_period

bp = Blueprint("cycles", __name__)
bp.add_app_template_filter(format_cycle, "cycle_label")
bp.add_app_template_filter(format_period, "period")
