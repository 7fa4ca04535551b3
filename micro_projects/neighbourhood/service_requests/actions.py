"""Reporting: anybody may, with or without an account; the program registers it and gives it to an office at once."""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.community.files.actions import Prepared, attach_file
from micro_projects.community.journal import actions as journal
from micro_projects.community.journal.actions import apply_transition
from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people
from micro_projects.community.people.activation.queries import logins
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.pack import Pack
from micro_projects.deliberation.conduct import actions as conduct_actions
from micro_projects.execution.project import queries as projects
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.neighbourhood.service_requests import disclosing, notifications, queries, rules
from micro_projects.neighbourhood.service_requests.dispatching import add_history_entry, assign, pack_of
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.proposals.proposal import queries as proposals
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE

VISITOR = Actor(None, "没有账号的居民")  # zh only
"""Whoever reports without signing in, until they are made known by their code."""
FOLLOW_CODE = "follow_code"
"""The secret field that holds a reporter's code; ``contact`` holds how to reach them."""


class Stranger(NamedTuple):
    """Somebody without an account: what they want to be called and how to reach them, both may be empty."""

    name: str = ""
    contact: str = ""


def report(
    by: Actor,
    about: Project,
    topic: str,
    text: str,
    now: datetime,
    *,
    photo: Prepared | None = None,
    stranger: Stranger | None = None,
    resident: RollEntry | None = None,
) -> Matter:
    """Somebody reports something about a project. `stranger`: the visitor, or whom a worker helps; `resident`: whom
    they help, known by the roll."""
    require(topic in rules.TOPICS, rules.NO_TOPIC)
    text = clean_public_text(text)
    who = speaking(by, about.place_id, about.path, pack_of(about), now, stranger, resident)
    firm_id = _warrants(about, now)
    made = _register(about, rules.kind_of(topic, firm_id is not None), topic, who.reporter.id, firm_id, now)
    take_down(made, who, text, photo, now)
    _dispatch(made, now)
    return made


class Speaking(NamedTuple):
    """Who reports: for whom a worker writes it down, and whether everybody may read it at once."""

    reporter: Actor
    helper: Actor | None
    shown: bool


def speaking(
    by: Actor,
    place_id: int,
    path: str,
    pack: Pack,
    now: datetime,
    stranger: Stranger | None = None,
    resident: RollEntry | None = None,
) -> Speaking:
    """Who reports something in a place; a stranger is made known by a code."""
    permit(by, "matter.report", place_id, path)
    helped = resident is not None or stranger is not None
    helper = by if helped and by.person_id is not None else None
    if helper is not None:
        permit(by, "matter.help", place_id, path)
    reporter = _introduce(by, stranger, now) if stranger is not None else _of_roll(resident) or by
    if stranger is None:
        conduct_actions.keep_pace(reporter.id, pack, now)
    return Speaking(reporter, helper, stranger is None or helper is not None)


def take_down(made: Matter, who: Speaking, text: str, photo: Prepared | None, now: datetime) -> None:
    """The first turn: what somebody said, with their photo."""
    reporter, helper, shown = who
    made.helper_id = helper.id if helper else None
    alt = " ".join(text.split())  # what the photo shows, in the words of who took it
    file = (
        attach_file(reporter, photo, made.ref, made.place_id, made.path, alt, now, public=shown)
        if photo
        else None
    )
    turn = add_history_entry(
        made, "report", reporter, now, text, file_id=file.id if file else None, helper=helper, shown=shown
    )
    conduct_actions.register_contribution("matter", turn.id, reporter.id, made.place_id, now)
    behalf = reporter.id if helper else None
    journal.write_audit_entry(
        helper or reporter, "matter.report", made.ref, now, on_behalf_of=behalf, kind=made.kind
    )


def open_unsolved(project: Project, by: Actor, now: datetime) -> None:
    """Residents judged that a project did not solve it: whoever proposed it will say when it is. One at a time."""
    if queries.has_open(project.id, "unsolved"):
        return
    made = _register(project, "unsolved", "other", _wanted_by(project), None, now)
    add_history_entry(made, "report", CLOCK_ACTOR, now)
    journal.write_audit_entry(by, "matter.report", made.ref, now, kind=made.kind)
    _dispatch(made, now)
    notifications.notify_about_request([made.reporter_id], notifications.UNSOLVED, made, now)


def _wanted_by(project: Project) -> int:
    """Its author; of an urgent one, which a worker only carries, the first who reported it and can sign in."""
    proposal = proposals.by_id(project.proposal_id)
    if proposal.state == "approved" or proposal.copied_from_id is None:
        return project.author_id
    origin = db.session.get_one(Matter, proposal.copied_from_id)
    reporters = (origin.reporter_id, *sorted(queries.reporters(origin)))
    able = logins(reporters)
    return next((one for one in reporters if one in able), project.author_id)


def clean_public_text(text: str) -> str:
    """What somebody wrote for everybody to read: something, not too long, and nobody's number in it."""
    text = clean_paragraphs(text)
    require(text, rules.SAYS_NOTHING)
    require(len(text) <= rules.LONGEST, rules.TOO_LONG, most=rules.LONGEST)
    require(not rules.tells_contact(text), rules.HAS_CONTACT)
    return text


def _introduce(by: Actor, stranger: Stranger, now: datetime) -> Actor:
    """Make somebody known by a code; name and contact are sealed under a key of their own."""
    code = base32.generate_code(rules.CODE_LENGTH)
    person = people_actions.add_person(by, stranger.name, now, contact=stranger.contact, follow_code=code)
    return Actor(person.id, person.public_name)


def _of_roll(resident: RollEntry | None) -> Actor | None:
    if resident is None:
        return None
    return Actor(resident.person_id, people.names([resident.person_id])[resident.person_id])


def _warrants(about: Project, now: datetime) -> int | None:
    """The firm whose warranty covers a project today."""
    covered = rules.in_warranty(about.in_use_on, about.retention_until, now.astimezone(ZONE).date())
    contract = projects.newest_contract(about.id) if covered else None
    return contract.contractor_id if contract else None


def _register(
    about: Project, kind: str, topic: str, reporter_id: int, firm_id: int | None, now: datetime
) -> Matter:
    code = f"{about.code}-M{queries.next_number(about.id)}"
    subject = journal.new_subject("matter", code, about.place_id, about.path, about.cycle_id)
    return register(
        subject,
        now,
        about_id=about.id,
        about_kind="project",
        about_code=about.code,
        about_title=about.title,
        kind=kind,
        topic=topic,
        firm_id=firm_id if kind == "defect" else None,
        reporter_id=reporter_id,
    )


def register(subject: SubjectRow, now: datetime, **known: Any) -> Matter:
    """A matter's row, before anything was said or done (立案)."""
    made = Matter(
        id=subject.id,
        subject=subject,
        office="worker",  # until it is dispatched
        reported_at=now,
        due_at=now,
        asked=0,
        reopened=0,
        returned=False,
        state=MACHINE.start,
        state_since=now,
        **known,
    )
    db.session.add(made)
    db.session.flush()
    return made


def _dispatch(matter: Matter, now: datetime) -> None:
    dispatch(matter, rules.falls_to(matter.kind, matter.topic), now)


def dispatch(matter: Matter, office: str, now: datetime) -> None:
    """To the office that a rule names, never one that somebody chose (派遣)."""
    assign(matter, office, now)
    apply_transition(matter, MACHINE, "dispatch", by=CLOCK_ACTOR, at=now, office=matter.office)
    disclosing.opened(matter, now)
