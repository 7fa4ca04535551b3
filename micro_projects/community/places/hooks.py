"""Hook implementations of the places package."""

from __future__ import annotations

from micro_projects.community.places import queries
from micro_projects.web import hookspecs as web_hookspecs

BINDINGS = (web_hookspecs.find_sole_community.bind(queries.find_sole_community),)
