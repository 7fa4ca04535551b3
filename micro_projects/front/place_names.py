"""What a place is called in the reader's language, where a list or a desk's line brings its Chinese name alone."""

from __future__ import annotations

from flask import current_app
from sqlalchemy import func, select

from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.web.i18n.locale import language


def called(name: str | None) -> str:
    """No place is ever renamed: a process reads their names once, and again when it meets a new one."""
    if not name or language() != "en":
        return name or ""
    english: dict[str, str] = current_app.extensions.get("english_places", {})
    if name not in english:
        english = current_app.extensions["english_places"] = {**english, name: "", **_english()}
    return english[name] or name


def _english() -> dict[str, str]:
    """By the Chinese name; empty where places of one name differ in English."""
    query = select(Place.name, func.min(Place.name_en), func.max(Place.name_en)).group_by(Place.name)
    return {name: first if first == last else "" for name, first, last in db.session.execute(query)}
