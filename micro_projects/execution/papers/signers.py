"""Who signs papers, and who may not confirm them (invariant 9)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import or_, select, union

from micro_projects.community.people import matching
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.queries import logins
from micro_projects.community.people.encrypted_field_queries import secrets
from micro_projects.community.people.household_queries import load_households, with_households
from micro_projects.community.people.matching import fold_name
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.blind_index import find_entries_by_key
from micro_projects.community.people.roll.blind_index_rules import plain
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.execution.contractors.conflict_queries import bidders
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.tie_rules import Overseer, ties
from micro_projects.execution.facts.queries import select_facts
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import WAITING
from micro_projects.execution.project import parties
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE

_SIGNING_ROLES = ("worker", "moderator", "officer", "finance", "committee", "affairs")
_OF_SUPPLIER = [code for code, kind in KINDS.items() if kind.names_supplier]
_MOST_NAMESAKES = 200
"""Bounds the roll entries read for one name, or for the longer ones that begin with it."""


def list_usual_signers(project: Project, now: datetime) -> dict[int, str]:
    """Return the role of each supervisor of the project and office holder of its area, by person id."""
    holders = people_queries.holders(project.path, now, _SIGNING_ROLES)
    roles: dict[int, str] = {}
    for holder in sorted(holders, key=lambda holder: _SIGNING_ROLES.index(holder.role)):
        roles.setdefault(holder.person_id, holder.role)
    return roles | dict.fromkeys(sorted(parties.supervisors(project)), "supervisor")


class People(NamedTuple):
    """Person ids by folded name. Namesakes are left out."""

    in_office: dict[str, int]
    """The project's author and supervisors, and its area's role holders."""
    residents: dict[str, int]
    """Those on the roll who have an account."""

    def find(self, name: str) -> int | None:
        return self.in_office.get(name) or self.residents.get(name)


def index_people(project: Project, papers: Sequence[Paper], now: datetime) -> People:
    """Return the people whom these papers may name."""
    holders = people_queries.holders(project.path, now)
    ids = {holder.person_id for holder in holders if holder.role != "contractor"}
    ids |= parties.supervisors(project) | set(filter(None, [project.author_id]))
    typed = {name for paper in papers for name in (paper.party, *(row.name for row in paper.signers)) if name}
    keys = {f"name:{plain(spelling)}" for name in typed for spelling in (name, fold_name(name))}
    found = find_entries_by_key(project.place_id, keys, _MOST_NAMESAKES * len(keys)) if keys else {}
    on_roll = select(RollEntry.person_id).where(RollEntry.id.in_(set().union(*found.values())))
    residents = _index_names(db.session.scalars(on_roll.where(RollEntry.removed_at.is_(None))).all())
    with_account = logins(list(residents.values())) if residents else {}
    return People(_index_names(ids), {name: key for name, key in residents.items() if key in with_account})


def _index_names(person_ids: Collection[int]) -> dict[str, int]:
    by_name = defaultdict(list)
    for person_id, name in secrets(list(person_ids), "name").items() if person_ids else ():
        by_name[fold_name(name)].append(person_id)
    return {name: found[0] for name, found in by_name.items() if len(found) == 1}


def index_contractors() -> dict[str, int]:
    """Return the registered contractors' ids by folded name."""
    query = select(Contractor.name, Contractor.id).where(Contractor.kind != "staff")
    return {fold_name(name): contractor_id for name, contractor_id in db.session.execute(query)}


def find_barred(papers: Sequence[Paper], person_ids: Collection[int], now: datetime) -> dict[int, set[int]]:
    """Return, by paper id, those of the people who may not confirm it, in a fixed number of queries.

    They or somebody in their household typed it, or is paid by it or by the project's supplier.
    """
    if not papers:
        return {}
    households = load_households(person_ids)
    everybody = set().union(*households.values())
    names = _load_names(everybody, now)
    suppliers = _load_suppliers({paper.project_id for paper in papers})
    firm_ids = {firm_id for found in suppliers.values() for _name, firm_id in found}
    tied = _load_ties(firm_ids | {paper.contractor_id for paper in papers}, everybody, now)
    barred = {}
    for paper in papers:
        sellers = [(line.name, None) for line in paper.lines if KINDS[paper.kind].lines == "receipts"]
        payees = [(paper.party, paper.contractor_id), *sellers, *suppliers[paper.project_id]]
        involved = {paper.entered_by, paper.payee_id, *(typist.person_id for typist in paper.typists)}
        for payee, firm_id in payees:
            involved |= tied[firm_id] | {person_id for person_id, name in names if name in fold_name(payee)}
        barred[paper.id] = {person_id for person_id, household in households.items() if household & involved}
    return barred


def list_involved(paper: Paper) -> set[int]:
    """Return who typed, confirmed, signed or was paid by a paper, with their households."""
    ids = {paper.entered_by, paper.confirmed_by, paper.payee_id}
    ids |= {typist.person_id for typist in paper.typists} | {signer.person_id for signer in paper.signers}
    return with_households(list(filter(None, ids)))


def _load_names(person_ids: Collection[int], now: datetime) -> list[tuple[int, str]]:
    """Return (person id, folded name) for the people themselves and the businesses that they have declared."""
    declared = select(Interest.person_id, Interest.organisation).where(
        Interest.person_id.in_(person_ids),
        or_(Interest.until_on.is_(None), Interest.until_on > now.astimezone(ZONE).date()),
    )
    names = [*secrets(list(person_ids), "name").items(), *db.session.execute(declared)]
    return [(person_id, fold_name(name)) for person_id, name in names if fold_name(name)]


def _load_suppliers(project_ids: Collection[int]) -> dict[int, list[tuple[str, int | None]]]:
    """Return (name, contractor id) of each project's suppliers, on paper or on screen."""
    on_paper = select(Paper.project_id, Paper.party, Paper.contractor_id).where(
        Paper.project_id.in_(project_ids), Paper.kind.in_(_OF_SUPPLIER), STANDS | WAITING
    )
    signed = select_facts("contract")
    on_screen = select(signed.c.project_id, signed.c.party, signed.c.contractor_id)
    on_screen = on_screen.where(signed.c.project_id.in_(project_ids), signed.c.paper_id.is_(None))
    suppliers = defaultdict(list)
    for row in db.session.execute(select(union(on_paper, on_screen).subquery())):
        suppliers[row.project_id].append((row.party, row.contractor_id))
    return suppliers


def _load_ties(
    firm_ids: Collection[int | None], person_ids: Collection[int], now: datetime
) -> dict[int | None, set[int | None]]:
    """Return, by contractor, the people who represent or own it, or share its telephone or address."""
    tied: dict[int | None, set[int | None]] = defaultdict(set)
    if firms := db.session.scalars(select(Contractor).where(Contractor.id.in_(set(firm_ids) - {None}))).all():
        people = [Overseer(key, "", marks) for key, marks in matching.marks_of(person_ids).items()]
        for tie in ties(bidders(firms, now), people):
            tied[tie.firm].add(tie.person)
    return tied
