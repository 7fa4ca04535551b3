"""Two blueprints: `bp` for the consent and reference pages, `v1` for JSON."""

import flask
import flask_smorest

PREFIX = "/api/v1"

bp = flask.Blueprint("api", __name__)
v1 = flask_smorest.Blueprint("api_v1", __name__, url_prefix=PREFIX)
