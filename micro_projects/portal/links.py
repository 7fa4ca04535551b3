"""URL building that tolerates endpoints that are not registered."""

from __future__ import annotations

from typing import Any

from flask import current_app, url_for


def link(endpoint: str, **args: Any) -> str:
    return url_for(endpoint, **args) if endpoint in current_app.view_functions else ""
