"""Say what a notification is about: its community, and the current title of its record."""

from __future__ import annotations

import re
from collections.abc import Collection

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs, rules
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.web.formatting import get_place_name

_PROJECT_SUFFIX = re.compile(r"(?<=\d{3})-[FM]\d+$")
"""Findings and reported problems have only a code, so they are headed by their project's title."""


def build_headings(topics: Collection[str]) -> dict[str, str]:
    """Return "community · title" per code or URL; the query count depends only on the record kinds."""
    area_codes = {topic: rules.list_area_codes(topic) for topic in topics}
    wanted = {code for codes in area_codes.values() for code in codes}
    if not wanted:
        return {}
    places = {place.code: place for place in db.session.scalars(select(Place).where(Place.code.in_(wanted)))}
    owners = {topic: _PROJECT_SUFFIX.sub("", topic) for topic in topics if not topic.startswith("/")}
    titles = _load_titles({*owners, *owners.values()})
    headings = {}
    for topic, codes in area_codes.items():
        community = next((get_place_name(places[code]) for code in codes if code in places), "")
        title = titles.get(owners.get(topic, "")) or titles.get(topic)
        headings[topic] = " · ".join(filter(None, (community, title)))
    return headings


def _load_titles(codes: set[str]) -> dict[str, str]:
    """Return titles by code. A project's title replaces that of its proposal."""
    describe = hookspecs.describe_subjects
    query = select(SubjectRow).where(SubjectRow.kind.in_(list(describe.kinds())), SubjectRow.code.in_(codes))
    subjects = {row.code: row for row in db.session.scalars(query.order_by(SubjectRow.id))} if codes else {}
    titles: dict[str, str] = {}
    for kind in sorted({row.kind for row in subjects.values()}):
        code_by_id = {row.id: code for code, row in subjects.items() if row.kind == kind}
        titles |= {code_by_id[key]: str(link.title) for key, link in describe(kind, list(code_by_id)).items()}
    if others := codes - subjects.keys():
        titles |= hookspecs.find_notice_titles(others)
    return titles
