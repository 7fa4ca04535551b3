"""Match sellers with the people around a project. Names and households never leave this module."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from sqlalchemy import Executable, literal, select, union, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.encrypted_field_queries import secrets
from micro_projects.community.people.models import Person, RoleHolding, RollEntry
from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import get_alias
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.execution.contractors.models import Contractor, Suspension
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags.scope import is_district, overlapping, subjects
from micro_projects.supervision.audits.flags.spending.rows import Claim
from micro_projects.supervision.audits.flags.spending.text_rules import bears_name, normalize_name
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.web.formatting import ZONE

OFFICES = ("worker", "committee", "moderator", "council_member", "affairs", "officer", "finance")


def mark_sellers(claims: Sequence[Claim], paths: Sequence[str]) -> None:
    contractors = _index_contractors()
    people: dict[str, dict[str, list[int]]] = defaultdict(lambda: defaultdict(list))
    declared: dict[str, set[str]] = defaultdict(set)
    for scope, person_id, name, credit_code in db.session.execute(_select_insiders(paths)).all():
        if person_id:
            people[scope][name[:1]].append(person_id)
        else:
            declared[scope] |= {normalize_name(name), credit_code} - {""}
    candidates = []
    for claim in claims:
        scopes = [claim.code, *list_ancestor_paths(claim.path)]
        for expense in claim.expenses:
            key = expense.seller_key
            registered = contractors.get(expense.seller_code) or contractors.get(key, [])
            if any(
                row.begins_at
                and row.begins_at.astimezone(ZONE).date() <= expense.day < row.ends_at.astimezone(ZONE).date()
                for row in registered
            ):
                claim.suspended_sellers.add(key)
            if declared[claim.path] & {key, expense.seller_code, *(row.credit_code for row in registered)}:
                claim.related_sellers.add(key)
            # A masked name shows its first character, so only the few that could match are decrypted.
            text = " ".join([key, expense.seller, *(row.owner for row in registered)])
            candidates += [
                (claim, key, text, person_id)
                for scope in scopes
                for initial in people[scope].keys() & set(text)
                for person_id in people[scope][initial]
            ]
    names = secrets(sorted({person_id for *_, person_id in candidates}), "name")
    for claim, key, text, person_id in candidates:
        if bears_name(text, names.get(person_id, "")):
            claim.related_sellers.add(key)


def _index_contractors() -> dict[str, list[Any]]:
    """Return the registered contractors by name and by credit code, with one row for each suspension."""
    imposed = (Suspension.contractor_id == Contractor.id) & Suspension.ends_at.is_not(None)
    query = (
        select(
            Contractor.name,
            Contractor.credit_code,
            Contractor.owner,
            Suspension.begins_at,
            Suspension.ends_at,
        )
        .outerjoin_from(Contractor, Suspension, imposed & (Suspension.state == "imposed"))
        .where(Contractor.kind != "staff")
    )
    index = defaultdict(list)
    for row in db.session.execute(query):
        for key in (normalize_name(row.name), row.credit_code):
            index[key].append(row)
    return index


def _select_insiders(paths: Sequence[str]) -> Executable:
    """Select (project code or area path, person id, public name, credit code).

    These are authors, supervisors, past and present office holders, their households and declared relatives; and,
    with id 0, the organisations in which council members declared an interest.
    """
    nearby = overlapping(Place.path, paths)
    projects = select(SubjectRow.code.label("scope")).where(
        SubjectRow.id == Project.id,
        (Project.purchase != "") | (Project.id.in_(select(Paper.project_id))),
        subjects("project", paths, is_district(paths)),
    )
    interests = select(Place.path).where(nearby, Interest.place_id == Place.id)
    involved = union(
        projects.add_columns(Project.author_id.label("person_id")),
        projects.add_columns(Supervisor.person_id).where(
            Supervisor.project_id == Project.id, Supervisor.holding_id.is_not(None)
        ),
        select(Place.path, RoleHolding.person_id).where(
            nearby, RoleHolding.place_id == Place.id, RoleHolding.role.in_(OFFICES)
        ),
        interests.add_columns(Interest.kin_id),
    ).cte()
    own = get_alias(RollEntry, "mine")
    other = get_alias(RollEntry, "theirs")
    named = select(involved.c.scope, Person.id, Person.public_name, literal(""))
    return union_all(
        named.where(Person.id == involved.c.person_id),
        named.where(
            own.person_id == involved.c.person_id,
            own.household != "",
            own.removed_at.is_(None),
            other.place_id == own.place_id,
            other.household == own.household,
            other.id != own.id,
            other.removed_at.is_(None),
            Person.id == other.person_id,
        ),
        interests.add_columns(literal(0), Interest.organisation, Interest.credit_code),
    )
