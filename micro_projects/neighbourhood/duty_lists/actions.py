"""Actions for publishing a list edition and rating a service."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.disclosure.log.writer import disclose
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.neighbourhood import hookspecs as neighbourhood_hookspecs
from micro_projects.neighbourhood.duty_lists import queries, rules
from micro_projects.neighbourhood.duty_lists.models import ListEdition, ListLine, ServiceRating
from micro_projects.neighbourhood.duty_lists.table import Entry, to_csv
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

PUBLISHED = {
    "duties": N_("%(place)s公布责任清单第%(number)d版，共%(lines)d项：谁办、几天内办、凭什么。"),
    "services": N_("%(place)s公布服务清单第%(number)d版，共%(lines)d项：给谁、怎么办、在哪里。"),
}
ACTS = {"duties": "list.publish_duties", "services": "list.publish_services"}


def publish(by: Actor, place: Place, kind: str, entries: Sequence[Entry], now: datetime) -> ListEdition:
    """Publish a new edition of the list. Requests already dispatched keep their old line."""
    permit(by, ACTS[kind], place.id, place.path)
    require(entries, rules.EMPTY)
    names = [entry.name for entry in entries]
    duplicate = next((name for name, times in Counter(names).items() if times > 1), "")
    require(not duplicate, rules.TWICE, name=duplicate)
    previous = queries.newest(place.id, kind)
    table = to_csv(kind, entries)
    require(previous is None or to_csv(kind, queries.lines(previous.id)) != table, rules.UNCHANGED)
    edition = ListEdition(
        place_id=place.id,
        kind=kind,
        number=previous.number + 1 if previous else 1,
        by_id=by.person_id,
        at=now,
    )
    db.session.add(edition)
    db.session.flush()
    codes = rules.assign_codes(place.code, kind, names, queries.codes(place.id, kind))
    rows = [(edition.id, code, *entry) for code, entry in zip(codes, entries, strict=True)]
    bulk.insert_rows(ListLine, f"edition_id code {' '.join(Entry._fields)}", rows)
    lines = queries.lines(edition.id)
    audit_trail.write_audit_entry(
        by, ACTS[kind], None, now, place=place.id, edition=edition.number, lines=len(lines)
    )
    disclose(
        "list.published",
        build_message(PUBLISHED[kind], place=place.name, number=edition.number, lines=len(lines)),
        place_id=place.id,
        path=place.path,
        at=now,
        facts={"list": kind, "number": edition.number, "lines": len(lines)},
        attachments={"list": ("text/csv", table.encode())},
    )
    neighbourhood_hookspecs.list_published.emit(place, kind, lines, now)
    return edition


def rate(by: Actor, code: str, word: str, now: datetime) -> None:
    """Record a resident's rating of a listed service in their area. Their latest rating counts."""
    line, edition, place, is_removed = queries.by_code(code)
    require(edition.kind == "services" and word in rules.RATINGS, rules.NO_LINE)
    require(not is_removed, rules.TAKEN_OFF)
    home = require_found(
        next((roll for roll in by.rolls if roll.path.startswith(place.path)), None), rules.NOT_FOR_YOU
    )
    permit(by, "list.rate", home.place_id, home.path)
    db.session.add(ServiceRating(code=line.code, place_id=home.place_id, person_id=by.id, word=word, at=now))
    db.session.flush()
    audit_trail.write_audit_entry(by, "list.rate", None, now, place=home.place_id, line=line.code)
