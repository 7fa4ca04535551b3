"""Translation of area names where only the Chinese name is at hand."""

from __future__ import annotations

from flask import current_app
from flask_babel import gettext as _
from sqlalchemy import func, select

from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.onboarding.plan_builder import EVERYBODY
from micro_projects.web.i18n.locale import language


def translate_place_name(name: str | None) -> str:
    """Return an area's name in the reader's language.

    Fall back to Chinese. Names never change, so they are cached per process.
    """
    if not name or language() != "en":
        return name or ""
    if name == EVERYBODY:  # the constituency of a seat that has no area
        return str(_("全体居民"))
    english: dict[str, str] = current_app.extensions.get("english_places", {})
    if name not in english:
        english = current_app.extensions["english_places"] = {**english, name: "", **_load_english_names()}
    return english[name] or name


def _load_english_names() -> dict[str, str]:
    """Return Chinese name -> English name for all areas; empty where areas with the same name differ in English."""
    query = select(Place.name, func.min(Place.name_en), func.max(Place.name_en)).group_by(Place.name)
    return {name: first if first == last else "" for name, first, last in db.session.execute(query)}
