"""Whether this site is only a trial, whose links and QR codes must not reach residents."""

from __future__ import annotations

from flask import current_app, has_app_context


def is_trial() -> bool:
    """Return whether the site's address has no HTTPS. The demo says in its own way that it is not real."""
    settings = current_app.extensions.get("settings") if has_app_context() else None
    return settings is not None and not settings.demo and not settings.base_url.startswith("https://")
