"""Doctor checks on people: transitions were made by role holders (invariant 1), nobody is duplicated, and the key
fits.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from datetime import date, datetime
from itertools import combinations
from typing import NamedTuple

from flask import current_app
from sqlalchemy import ColumnElement, and_, inspect, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people import double_queries, merge_actions, queries
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.people.leave.models import Substitution
from micro_projects.community.people.models import PersonKey, RoleHolding, RollEntry
from micro_projects.community.people.vault import KEY_LOST
from micro_projects.community.places.models import Place
from micro_projects.db.triggers import MACHINES
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding
from micro_projects.settings import WrongSetting
from micro_projects.web.formatting import ZONE

CHECK = "1 transitions"
CAUSES = frozenset({"motion.carry", "motion.lose", "motion.grant", "motion.deny", "objection.uphold"})
"""Actions whose knock-on transitions are audited under the same person and time, and need no role of their own."""
STANDS_FOR = {"panel": ("council_member",), "resident": ("worker",)}
"""Roles that may act for another: council members form panels, and workers assist residents (代办)."""
ANYBODY = "count"
BY_ANYBODY = frozenset({"objection", "matter", "partner", "need", "words_review", "forum_participant"})
"""Kinds for which "resident" means the person concerned, who need not be on the roll."""
OTHER_KEY = (
    "keys/people-1.key cannot decrypt the personal data in this database. Before serving or importing, put "
    "the district's own key in its place (or mount MICRO_PROJECTS_SHARED) and restart"
)
"""Marker file that an operator creates beside the keys directory to continue without the lost personal data key."""


class Step(NamedTuple):
    """An audited transition made by a person."""

    at: datetime
    person: int
    act: str
    kind: str
    key: int
    path: str | None
    source: str
    target: str


class _Term(NamedTuple):
    """A dated term in a role, or on the roll (role ``resident``)."""

    role: str
    path: str
    since: date
    until: date | None


def check_transition_roles() -> Iterator[Finding]:
    """Report each transition made by someone who lacked a permitted role in that area at the time."""
    steps = list(_load_audited_steps())
    terms = _load_terms()
    causes = {(audited.person, audited.at) for audited in steps if audited.act in CAUSES}
    corrections = select(AuditEntry.person_id, AuditEntry.at).where(
        AuditEntry.act.in_(
            (
                "correction.confirm",
                "session.decide_dispute",
                "council.confirm_handover",
                "letters.answer_dispute",
                "people.reverse_death",
                "project.confirm_papers",
            )
        )
    )
    causes |= {(person, at) for person, at in db.session.execute(corrections) if person}
    roles_by_step = {
        (f"{machine.kind}.{transition.act}", transition.source, transition.target): transition.by
        for machine in MACHINES.values()
        for transition in machine.steps
    }
    for step in steps:
        allowed_roles = roles_by_step.get((step.act, step.source, step.target))
        if (
            allowed_roles is None
            or ANYBODY in allowed_roles
            or ("resident" in allowed_roles and step.kind in BY_ANYBODY)
        ):
            continue  # unknown transitions are reported by the audit trail's own check
        if step.act not in CAUSES and (step.person, step.at) in causes:
            continue
        if not _has_role_for_step(terms[step.person], allowed_roles, step):
            yield Finding(
                CHECK,
                f"{step.kind} {step.key}: {step.act} was performed by person {step.person}, who held none "
                f"of the roles {sorted(allowed_roles)}",
            )


def _has_role_for_step(terms: list[_Term], allowed_roles: frozenset[str], step: Step) -> bool:
    """Return whether a role term entitled the person to take the step.

    The role must have been held on the date and in the area of the audited transition `step`.
    """
    roles = allowed_roles.union(*(STANDS_FOR.get(role, ()) for role in allowed_roles))
    day = step.at.astimezone(ZONE).date()
    return any(
        term.role in roles
        and term.since <= day
        and (term.until is None or day <= term.until)  # it may have been ended later that day
        and (step.path is None or step.path.startswith(term.path))
        for term in terms
    )


def _load_audited_steps() -> Iterator[Step]:
    query = (
        select(
            AuditEntry.at,
            AuditEntry.person_id,
            AuditEntry.act,
            AuditEntry.subject_kind,
            AuditEntry.subject_id,
            SubjectRow.path,
            AuditEntry.facts,
        )
        .outerjoin(
            SubjectRow,
            and_(SubjectRow.id == AuditEntry.subject_id, SubjectRow.kind == AuditEntry.subject_kind),
        )
        .where(*_build_step_conditions())
        .order_by(AuditEntry.id)
    )
    for at, person, act, kind, key, path, facts in db.session.execute(query):
        parsed_facts = canonical.load(facts.encode())
        assert person is not None and kind is not None and key is not None
        if isinstance(parsed_facts, dict) and "from" in parsed_facts and "to" in parsed_facts:
            yield Step(at, person, act, kind, key, path, str(parsed_facts["from"]), str(parsed_facts["to"]))


def _build_step_conditions() -> tuple[ColumnElement[bool], ...]:
    return (
        AuditEntry.person_id.is_not(None),
        AuditEntry.subject_kind.in_({machine.kind for machine in MACHINES.values()}),
        AuditEntry.facts.contains('"from":'),
    )


def _load_terms() -> dict[int, list[_Term]]:
    """Return role and roll terms by person id. Roll terms are loaded only for people who made a transition."""
    by_person: dict[int, list[_Term]] = defaultdict(list)
    roles = select(
        RoleHolding.person_id, RoleHolding.role, Place.path, RoleHolding.from_on, RoleHolding.until_on
    ).join(Place, Place.id == RoleHolding.place_id)
    for person, role, path, since, until in db.session.execute(roles):
        by_person[person].append(_Term(role, path, since, until))
    rolls = (
        select(RollEntry.person_id, Place.path, RollEntry.added_at, RollEntry.removed_at)
        .join(Place, Place.id == RollEntry.place_id)
        .where(RollEntry.person_id.in_(select(AuditEntry.person_id).where(*_build_step_conditions())))
    )
    for person, path, added, removed in db.session.execute(rolls):
        until = removed.astimezone(ZONE).date() if removed else None
        by_person[person].append(_Term("resident", path, added.astimezone(ZONE).date(), until))
    return by_person


def check_substitutions() -> Iterator[Finding]:
    """Yield a finding for each acting role that nobody named, that cannot be lent, or that lasts too long."""
    is_named = (Substitution.holding_id == RoleHolding.id) & (Substitution.person_id == RoleHolding.person_id)
    query = select(RoleHolding, Substitution.id).outerjoin(Substitution, is_named)
    for holding, substitution_id in db.session.execute(
        query.where(RoleHolding.acting | Substitution.id.is_not(None))
    ):
        is_limited = (holding.until_on or date.max) - holding.from_on <= leave_rules.LONGEST_TERM
        if not (substitution_id and holding.acting and is_limited and holding.role in leave_rules.DUTIES):
            yield Finding(
                CHECK, f"person {holding.person_id} stands in as {holding.role} without a valid substitution"
            )


def one_person_each() -> Iterator[Finding]:
    """Yield a finding for each person registered more than once, who could vote or sign a payment twice."""
    certain = list(merge_actions.doubles())
    for person_ids in certain:
        kept_token, *doubles = (person.token for person in queries.persons(person_ids))
        commands = "; ".join(f"micro-projects people join {kept_token} {double}" for double in doubles)
        yield Finding(
            "one person",
            f"the same person is registered {len(person_ids)} times; to merge the records: {commands}",
        )
    reported = {pair for group in certain for pair in combinations(sorted(group), 2)}
    for pairs, evidence, remedy in (
        (double_queries.find_doubles_by_flat(), "flats that may be the same", "flats or ID numbers"),
        (
            double_queries.find_doubles_by_id_form(),
            "the 15- and 18-digit forms of one ID number",
            "ID numbers",
        ),
    ):
        for pair in sorted(set(pairs) - reported):
            kept, double = queries.persons(pair)
            flats = " and ".join(entry.household for entry in map(queries.entry_of, pair) if entry)
            yield Finding(
                "one person",
                f"two people named {kept.public_name} ({flats or 'on no roll'}) have {evidence}; if they are "
                f"one: micro-projects people join {kept.token} {double.token}; if not, enter their {remedy} in full",
            )


def own_key() -> Iterator[Finding]:
    """The master key must unwrap the first and last data keys, unless the former was declared lost."""
    if not all(_probe_master_key()) and not (current_app.extensions["settings"].common / KEY_LOST).exists():
        yield Finding("keys", OTHER_KEY)


def require_own_key() -> None:
    """Raise `WrongSetting` if the master key unwraps neither the first nor the last data key, unless `KEY_LOST`
    exists.

    People added under a wrong key would be duplicated, and unreadable with the right one.
    """
    settings = current_app.extensions["settings"]
    probe_results = _probe_master_key() if inspect(db.engine).has_table(PersonKey.__tablename__) else []
    db.session.rollback()
    if probe_results and not any(probe_results) and not (mark := settings.common / KEY_LOST).exists():
        raise WrongSetting(
            f"people-1.key in {settings.keys} cannot decrypt the personal data in this database: set "
            "MICRO_PROJECTS_HOME and MICRO_PROJECTS_SHARED to their previous values, or put the district's "
            f"key in its place. If the key is lost for good, create the empty file {mark}"
        )


def _probe_master_key() -> list[bool]:
    """Return whether the first and the last person's data keys unwrap; empty if there are none."""
    query = select(PersonKey.wrapped).where(PersonKey.wrapped.is_not(None)).limit(1)
    wrapped_keys = [
        db.session.scalar(query.order_by(ordering))
        for ordering in (PersonKey.person_id, PersonKey.person_id.desc())
    ]
    return [queries.vault().fits(wrapped) for wrapped in wrapped_keys if wrapped]


CHECKS = (check_transition_roles, check_substitutions, own_key, one_person_each)
