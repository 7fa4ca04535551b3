"""Commands for choosing forum participants by a public, stratified random draw, and replacing those who drop out."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox import offline_residents
from micro_projects.community.people.roll import change_detection
from micro_projects.db import bulk
from micro_projects.deliberation.forums import actions, notifications, queries, refusals, rules
from micro_projects.deliberation.forums.models import Forum, ForumCell, ForumParticipant
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.draw_completion import Members
from micro_projects.disclosure.log.draw_population import Population
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.deliberation.forums import draw_rules
lazy from micro_projects.deliberation.forums.draw_rules import Cell, Quota

PURPOSE = "participants"
POPULATION = N_("协商会%(forum)s将在名册居民%(people)d人中抽取%(places)d人：签号、分格和每格名额已公布。")
DRAWN = N_("协商会%(forum)s抽出参加人%(chosen)d人，有%(unmet)d项最低名额没有满足；谁都可以重新抽一遍核对。")
REPLACED = N_("协商会%(forum)s有一位抽中的人不参加，按抽签顺序由下一位递补。")
NOBODY_LEFT = N_("协商会%(forum)s有一位抽中的人不参加，没有合适的人可以递补。")


@dataclass(frozen=True, slots=True)
class RollSnapshot:
    """Snapshot of the roll as pseudonymous codes assigned to strata (cells), with the facts to publish."""

    since: int
    """Id of the latest audit trail entry when the roll was read, to detect later changes."""
    codes: Mapping[str, int]
    """Person ids by code."""
    cells: Mapping[str, Cell]
    facts: Mapping[str, Any]


def snapshot_roll(forum: Forum) -> RollSnapshot:
    """Give each resident a code and a stratum for a forum's draw.

    This is slow for a large roll, so call it before taking the write lock.
    """
    since = change_detection.get_last_audit_id()
    people = queries.population(forum.place_id)
    dimensions = forum.dimensions.split()
    by_person = {resident.person_id: resident for resident in people}
    codes = Population.of(by_person)
    cells = draw_rules.merge_small_strata(
        {code: _get_stratum(by_person[person], dimensions) for code, person in codes.items()}
    )
    facts: dict[str, Any] = {}
    if cells:
        limits = draw_rules.quotas(cells, dimensions, forum.places)
        facts = {
            "cells": _build_strata_facts(cells, dimensions),
            "population": codes.hash.hex(),
            "quotas": [quota_facts(quota) for quota in limits],
        }
    return RollSnapshot(since, codes, cells, facts)


def prepare(
    by: Actor, forum: Forum, source: str, due_at: datetime, now: datetime, ahead: RollSnapshot | None = None
) -> RandomDraw:
    """Set up and return the random draw of a forum's participants: publish its strata and quotas, and where
    (`source`) and when (`due_at`) its public seed number will appear.

    `ahead` is a snapshot of the roll made before the transaction; it is rebuilt if the roll has changed.
    """
    permit(by, "forum.prepare_draw", forum.place_id, forum.path)
    require(forum.chosen == "lot", refusals.NOT_LOT)
    require(now < due_at < forum.starts_at, refusals.NUMBER_PAST)
    snapshot = (
        ahead if ahead is not None and change_detection.is_unchanged(ahead.since) else snapshot_roll(forum)
    )
    require(
        len(snapshot.codes) >= max(forum.places, draw_rules.SMALLEST_CELL),
        refusals.TOO_FEW,
        people=len(snapshot.codes),
        places=forum.places,
    )
    audit_trail.apply_transition(forum, rules.FORUM, "prepare_draw", by=by, at=now)
    db.session.flush()
    rows = [
        (
            forum.id,
            stratum["codes"][0],
            " ".join(stratum["codes"][1:]),
            "|".join(snapshot.cells[stratum["codes"][0]]),
        )
        for stratum in snapshot.facts["cells"]
    ]
    bulk.insert_rows(ForumCell, "forum_id code others cell", rows)
    actions.disclose_of(
        forum,
        "forum.population",
        build_message(POPULATION, forum=forum.code, people=len(snapshot.codes), places=forum.places),
        now,
        {
            **snapshot.facts,
            "balanced_by": forum.dimensions.split(),
            "forum": forum.code,
            "places": forum.places,
        },
    )
    draw = random_draws.prepare(
        by,
        PURPOSE,
        forum.subject,
        [],
        number_source=source,
        number_due_at=due_at,
        now=now,
        codes=snapshot.codes,
    )
    forum.lot_id = draw.id
    return draw


def _get_stratum(resident: queries.DrawCandidate, dimensions: Sequence[str]) -> Cell:
    """Return a candidate's stratum: their category in each of the dimensions (grid, age, sex)."""
    categories = {"grid": resident.grid, "age": resident.age_band, "sex": resident.sex}
    return tuple(categories[dimension] or draw_rules.UNKNOWN for dimension in dimensions)


def _build_strata_facts(cells: Mapping[str, Cell], dimensions: Sequence[str]) -> list[dict[str, Any]]:
    """Return each stratum's categories and sorted pseudonymous codes, for the public log."""
    codes: dict[Cell, list[str]] = defaultdict(list)
    for code in sorted(cells):
        codes[cells[code]].append(code)
    return [{**dict(zip(dimensions, cell, strict=True)), "codes": codes[cell]} for cell in sorted(codes)]


def quota_facts(quota: Quota) -> dict[str, Any]:
    return {
        "at_least": quota.least,
        "at_most": quota.most,
        "balanced": quota.by,
        "category": quota.category,
    }


def invite_drawn_residents(lot: RandomDraw, member_ids: Sequence[int], by: Actor, now: datetime) -> None:
    """After the draw, pick the participants within the quotas, invite them and publish the result."""
    forum = db.session.get_one(Forum, lot.subject_id)
    if forum.lot_id != lot.id or forum.state != "drawing":
        return
    order = (
        member_ids.codes
        if isinstance(member_ids, Members)
        else [drawn_code for drawn_code, _ in queries.list_draw_order(lot.id)]
    )
    cells = queries.cells(forum.id)
    dimensions = forum.dimensions.split()
    limits = draw_rules.quotas(cells, dimensions, forum.places)
    picked = draw_rules.pick(order, cells, dimensions, limits, forum.places)
    people = {code: member_ids[order.index(code)] for code in picked.chosen}
    until = rules.reply_until(now, forum.starts_at)
    for code in picked.chosen:
        actions.new_participant(forum, now, person_id=people[code], code=code, reply_until=until, flush=False)
    forum.drawn_at = now
    db.session.flush()
    late = until <= now
    message = (
        build_message(notifications.DRAWN_LATE) if late else build_message(notifications.DRAWN, until=until)
    )
    inbox.send_notification(
        [people[code] for code in picked.chosen], message, actions.url(forum), now, at_once=late
    )
    _ask_workers_to_contact(forum, [*people.values()], until, now)
    actions.disclose_of(
        forum,
        "forum.drawn",
        build_message(DRAWN, forum=forum.code, chosen=len(picked.chosen), unmet=len(picked.unmet)),
        now,
        {
            "drawn": list(picked.chosen),
            "forum": forum.code,
            "lot": lot.code,
            "population": lot.population_hash.hex(),
            "reply_until": until.isoformat(),
            "unmet": [quota_facts(quota) for quota in picked.unmet],
        },
    )


@dataclass(frozen=True, slots=True)
class Lineup:
    """The fixed order, strata and quotas of a completed draw, from which replacements are chosen."""

    order: Sequence[str]
    cells: Mapping[str, Cell]
    limits: Sequence[Quota]


def lineup(forum: Forum) -> Lineup | None:
    """Load the order, strata and quotas of a forum's draw.

    Return None before the draw. Slow for a large roll, so call it before taking the write lock.
    """
    if forum.lot_id is None or forum.drawn_at is None:
        return None
    cells = queries.cells(forum.id)
    limits = draw_rules.quotas(cells, forum.dimensions.split(), forum.places)
    return Lineup(queries.list_drawn_codes(forum.lot_id), cells, limits)


def replace(
    by: Actor, forum: Forum, gone: ForumParticipant, because: str, now: datetime, ahead: Lineup | None = None
) -> None:
    """Replace the forum invitee `gone` with the next person in draw order who fits the quotas, if any, and publish
    the change for verification.

    `ahead` is the draw's order and quotas, if loaded before the transaction.
    """
    fixed = ahead or lineup(forum)
    assert forum.lot_id is not None
    assert fixed is not None
    rows = queries.list_invitees(forum.id)
    remaining_codes = [row.code for row in rows if row.state != "out"]
    invited_codes = [row.code for row in rows]
    dimensions = forum.dimensions.split()
    next_code = draw_rules.replacement(
        fixed.order, fixed.cells, dimensions, fixed.limits, kept=remaining_codes, asked=invited_codes
    )
    if next_code is not None:
        until = rules.reply_until(now, forum.starts_at)
        person = queries.drawn_as(forum.lot_id, next_code)
        actions.new_participant(forum, now, person_id=person, code=next_code, reply_until=until)
        inbox.send_notification(
            [person], build_message(notifications.DRAWN, until=until), actions.url(forum), now
        )
        _ask_workers_to_contact(forum, [person], until, now)
    actions.disclose_of(
        forum,
        "forum.replaced",
        build_message(REPLACED if next_code else NOBODY_LEFT, forum=forum.code),
        now,
        {"asked_next": next_code, "forum": forum.code, "gone": gone.code, "gone_because": because},
    )


def _ask_workers_to_contact(forum: Forum, person_ids: Sequence[int], until: datetime, now: datetime) -> None:
    """Ask community workers to contact invitees whom notifications cannot reach, if there is still time to reply."""
    if now < until and (unreached := offline_residents.unreached(person_ids, forum.place_id)):
        numbers = [
            str(number)
            for number, invitee in enumerate(queries.list_invitees(forum.id), 1)
            if invitee.person_id in unreached
        ]
        message = build_message(
            notifications.ASK_DRAWN, forum=forum.code, numbers=", ".join(numbers), until=until
        )
        offline_residents.ask_workers(forum.path, [(message, f"{actions.url(forum)}/run")], now)
