"""Event listeners that publish calendar versions, roll sizes, role holders and cycle changes to the log.

The packages that own this data are in lower layers, so they emit events instead of publishing. Before the log
exists nothing is published; `publish_opening_entries` then records the current state.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import office_queries
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.rules import ROLES, ROLL_WAYS, THEIRS_AFTER
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.queries import open_objections
from micro_projects.disclosure.log.writer import disclose, disclose_about, has_log
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

CALENDAR = N_("启用第%(version)s版工作日历，包括%(years)s年；公示期和办理期限都按它推算。")
ROLL = N_("%(place)s的居民名册现有%(size)d人；只公开人数，本人可以登录核对自己在不在册。")
GROWN = N_("%(place)s的居民名册增加%(added)d人（%(way)s），现有%(size)d人；经手人附后。")
HOLDERS = N_("%(place)s现有%(count)d个岗位由人担任，姓名和任期附后。")
GIVEN = N_("%(place)s：%(name)s从%(since)s起担任%(role)s。")
ENDED = N_("%(place)s：自%(until)s起，%(name)s不再担任%(role)s。")
SUBSTITUTE = N_("%(place)s：%(appointer)s指定%(name)s代理%(role)s，%(until)s起不再代理。原因：%(cause)s")
SUBSTITUTE_ENDED = N_("%(place)s：自%(until)s起，%(name)s不再代理%(role)s。")
PASSWORD = N_("%(place)s：管理员重设了%(name)s的登录密码，%(until)s前不能经手付款。")
POSTPONED = N_(
    "实施细则公示结束以后才能提案，%(year)d年的提案征集和以后各阶段顺延%(days)d天：征集到%(ends)s为止。"
)
POSTPONED_HELD = N_(
    "对实施细则的异议办结以前不能提案，%(year)d年的提案征集和以后各阶段顺延%(days)d天：征集到%(ends)s为止。"
)
BATCH_ENDED = N_(
    "%(year)d年第%(batch)d批民生微实事结束：全部提案和项目都已了结，剩余资金留给本年度其他批次。"
)
CYCLE_ENDED = N_("%(year)d年度民生微实事结束：全部提案和项目都已了结，剩余资金记为未使用结余。")
CYCLE_ENDED_CARRYING = N_(
    "%(year)d年度民生微实事结束：全部提案和项目都已了结，剩余资金按实施细则的比例结转下年，其余记为未使用结余。"
)
UNNAMED = ("supervisor", "contractor")
"""Roles whose holders are not listed: randomly drawn residents, and contractors, whom contracts name."""


def publish_opening_entries(top: Place, now: datetime) -> None:
    """Write a new log's opening entries: the current calendar, role holders and roll sizes."""
    calendar_made(top, now)
    for place in place_queries.below([top.path]):
        if any(office.role not in UNNAMED for office in office_queries.offices([place.path], now)):
            _publish_role_holders(place, [place.path], now)
        if place.level == "community":
            roll_drawn_up(place, people_queries.roll_size(place.id), now)


def calendar_made(top: Place, now: datetime) -> None:
    """Publish the new working-day calendar in full, so that anyone can recompute every period."""
    if not has_log():
        return
    years = place_queries.calendar_years()
    days = place_queries.calendar_days()
    version, zone = place_queries.newest_edition()
    disclose(
        "calendar.version",
        build_message(CALENDAR, version=version, years="、".join(str(y.year) for y in years)),
        place_id=top.id,
        path=top.path,
        at=now,
        facts={
            "days": {day.on.isoformat(): day.working for day in days},
            "names": {day.on.isoformat(): day.name for day in days if day.name},
            "provisional": [year.year for year in years if year.provisional],
            "sources": {str(year.year): year.source for year in years},
            "version": version,
            "years": [year.year for year in years],
            "zone": zone,
        },
    )


def roll_drawn_up(place: Place, added: int, now: datetime) -> None:
    """Publish the roll's size after `added` people were entered. Names are never published."""
    if not has_log():
        return
    size = people_queries.roll_size(place.id)
    disclose(
        "roll.size",
        build_message(ROLL, place=place.name, size=size),
        place_id=place.id,
        path=place.path,
        at=now,
        facts={"added": added, "place": place.code, "size": size},
    )


def publish_roll_growth(place: Place, issuer_id: int, way: str, added: int, now: datetime) -> None:
    """Publish through whom, and in which way, residents joined a roll. They are never named."""
    if not has_log():
        return
    counts = {"added": added, "size": people_queries.roll_size(place.id)}
    message = build_message(GROWN, place=place.name, way=build_message(ROLL_WAYS[way]), **counts)
    issuer = mark_person_name(db.session.get_one(Person, issuer_id).public_name)
    facts = {**counts, "added_by": issuer, "place": place.code, "roll_way": way}
    disclose("roll.grown", message, place_id=place.id, path=place.path, at=now, facts=facts)


def role_given(holding: RoleHolding, now: datetime) -> None:
    """Publish to the public log that a person was given a role, except for resident supervisors and contractors."""
    if not holding.acting:
        _publish_role_change("people.role_given", GIVEN, holding, now)


def publish_substitution(holding: RoleHolding, cause: str, by: Actor, now: datetime) -> None:
    """Publish who stands in for which role, why, until when, and who named them."""
    place = db.session.get_one(Place, holding.place_id)
    name = db.session.get_one(Person, holding.person_id).public_name
    message = build_message(
        SUBSTITUTE,
        place=place.name,
        cause=build_message(leave_rules.CAUSES[cause]),
        appointer=by.name,
        name=name,
        role=build_message(ROLES[holding.role]),
        until={"day": str(holding.until_on)},
    )
    office = office_queries.Office(name, holding.role, place.code, holding.from_on, holding.until_on)
    facts = _build_holder_facts(office) | {"decided_by": mark_person_name(by.name)}
    disclose("people.substitute_named", message, place_id=place.id, path=place.path, at=now, facts=facts)


def disclose_examination(
    message: Sentence, place_id: int, code: str, examiner_ids: Sequence[int], now: datetime
) -> None:
    facts = {
        "examined_by": [mark_person_name(db.session.get_one(Person, key).public_name) for key in examiner_ids]
    }
    # A project shares its code with its proposal, and comes later.
    about = db.session.scalars(select(SubjectRow).filter_by(code=code).order_by(SubjectRow.id.desc())).first()
    ref = Subject(about.kind, about.id) if about else None
    path = db.session.get_one(Place, place_id).path
    disclose(
        "people.record_examined",
        message,
        place_id=place_id,
        path=path,
        at=now,
        ref=ref,
        code=code or None,
        facts=facts,
    )


def role_ended(holding: RoleHolding, now: datetime) -> None:
    """Publish to the public log the date a person's role ends, except for resident supervisors and contractors."""
    _publish_role_change("people.role_ended", SUBSTITUTE_ENDED if holding.acting else ENDED, holding, now)


def _publish_role_change(kind: str, msgid: str, holding: RoleHolding, now: datetime) -> None:
    """Publish the start or end of a role, unless it is that of a resident supervisor or contractor."""
    if holding.role in UNNAMED or not has_log():
        return
    place = db.session.get_one(Place, holding.place_id)
    name = db.session.get_one(Person, holding.person_id).public_name
    dates = {
        name_: {"day": f"{on.isoformat()}T12:00:00+08:00"}
        for name_, on in (("since", holding.from_on), ("until", holding.until_on))
        if on and f"%({name_})" in msgid
    }
    message = build_message(msgid, place=place.name, name=name, role=ROLES[holding.role], **dates)
    facts = _build_holder_facts(
        office_queries.Office(name, holding.role, place.code, holding.from_on, holding.until_on)
    )
    if kind == "people.role_given" and holding.confirmed_by:
        facts["confirmed_by"] = mark_person_name(db.session.get_one(Person, holding.confirmed_by).public_name)
    disclose(kind, message, place_id=place.id, path=place.path, at=now, facts=facts)


def _build_holder_facts(office: office_queries.Office) -> dict[str, Any]:
    return {
        "from_on": office.from_on.isoformat(),
        "name": mark_person_name(office.name),
        "place": office.place,
        "role": office.role,
        "until_on": office.until_on.isoformat() if office.until_on else None,
    }


def password_reset(person_id: int, place: Place, now: datetime) -> None:
    """Publish that a role holder's password was reset, because the administrator could now sign in as them."""
    offices = [office for office in office_queries.offices_of(person_id, now) if office.role not in UNNAMED]
    if not offices or not has_log():
        return
    until = now + THEIRS_AFTER
    disclose(
        "people.password_reset",
        build_message(PASSWORD, place=place.name, name=offices[0].name, until=until),
        place_id=place.id,
        path=place.path,
        at=now,
        facts={"holders": [_build_holder_facts(office) for office in offices], "place": place.code},
    )


def cycle_opened(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Publish the role holders of the community and its parent areas."""
    place = db.session.get_one(Place, cycle.place_id)
    _publish_role_holders(place, people_queries.list_ancestor_paths(place.path), now)


def _publish_role_holders(place: Place, paths: list[str], now: datetime) -> None:
    offices = [office for office in office_queries.offices(paths, now) if office.role not in UNNAMED]
    disclose(
        "people.holders",
        build_message(HOLDERS, place=place.name, count=len(offices)),
        place_id=place.id,
        path=place.path,
        at=now,
        facts={"holders": [_build_holder_facts(office) for office in offices], "place": place.code},
    )


def phases_of(cycle: Cycle, earliest: datetime | None = None) -> list[dict[str, str | None]]:
    """Return a cycle's phases with ISO start and end times, as published in the log. None starts before `earliest`."""
    return [
        {
            "ends_at": phase.ends_at.isoformat() if phase.ends_at else None,
            "phase": phase.name,
            "starts_at": max(phase.starts_at, earliest or phase.starts_at).isoformat(),
        }
        for phase in cycle_queries.phases(cycle.id).values()
    ]


def cycle_postponed(cycle: Cycle, days: int, now: datetime) -> None:
    ends = cycle_queries.phases(cycle.id)["proposing"].ends_at
    disclose_about(
        cycle,
        "cycle.postponed",
        build_message(
            POSTPONED_HELD if open_objections(cycle.id, "C1") else POSTPONED,
            year=cycle.year,
            days=days,
            ends=ends,
        ),
        at=now,
        facts={"cycle": cycle.code, "days": days, "phases": phases_of(cycle)},
    )


def cycle_ended(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Publish to the public log that a budgeting cycle has ended (C3), and whether leftover funds carry over."""
    running = any(batch.state == "open" for batch in cycle_queries.list_batches(cycle.place_id, cycle.year))
    if running or now.astimezone(ZONE).year <= cycle.year:
        message = build_message(BATCH_ENDED, year=cycle.year, batch=cycle.batch)
    else:
        message = build_message(
            CYCLE_ENDED_CARRYING if cycle.pack.carry_over else CYCLE_ENDED, year=cycle.year
        )
    disclose_about(
        cycle,
        "cycle.ended",
        message,
        at=now,
        facts={"cycle": cycle.code, "year": cycle.year},
    )
