"""Queries that detect conflicts of interest between contractors and those who decide or supervise (X3).

Details of relatives and shareholders leave this module only as hashes.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import date, datetime, timedelta

from sqlalchemy import ColumnElement, Select, SQLColumnExpression, exists, or_, select, union

from micro_projects.community.people import matching
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.matching import fold_name
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.execution.contractors.models import Contractor, ContractorMatchHash
from micro_projects.execution.contractors.tie_rules import Bidder, Overseer, Tie, ties
from micro_projects.execution.imported.queries import find_imported_contract
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest
from micro_projects.execution.on_screen.payments.queries import tied_to_payee
from micro_projects.execution.on_screen.procurement.models import Award, BidderTie, Quotation
from micro_projects.execution.project import award_queries, parties, refusals
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.author_queries import select_authors
from micro_projects.web.formatting import ZONE

OFFICES = ("officer", "worker", "finance")
"""Staff roles whose holders are compared with contractors."""
REMEMBERED = timedelta(days=366)
"""How long a contractor's former address, phone or owner is still compared."""


def bidders(firms: Sequence[Contractor], now: datetime) -> list[Bidder]:
    """Return a `Bidder` for each contractor, with the hashes of its details in the past year."""
    marks: dict[int, set[tuple[str, bytes]]] = defaultdict(set)
    query = select(
        ContractorMatchHash.contractor_id, ContractorMatchHash.kind, ContractorMatchHash.mark
    ).where(
        ContractorMatchHash.contractor_id.in_([contractor.id for contractor in firms]),
        or_(ContractorMatchHash.until.is_(None), ContractorMatchHash.until > now - REMEMBERED),
    )
    for contractor_id, kind, mark in db.session.execute(query):
        marks[contractor_id].add((kind, mark))
    return [
        Bidder(firm.id, firm.person_id, firm.credit_code, frozenset(marks[firm.id]), fold_name(firm.name))
        for firm in firms
    ]


def overseers(project: Project, now: datetime) -> list[Overseer]:
    """Return everyone who decides on or supervises a project, with their hashes and declared interests.

    Covers current and future officers, workers and finance staff, authors, supervisors and council members.
    """
    today = now.astimezone(ZONE).date()
    roles = [
        (row[0], row[1])
        for row in db.session.execute(
            *_select_overseeing_roles(people_queries.list_ancestor_paths(project.path), today)
        )
    ]
    authors = {project.author_id, *db.session.scalars(select_authors(project.proposal_id or 0))}
    roles += [("author", person_id) for person_id in sorted(filter(None, authors))]
    roles += [("supervisor", person_id) for person_id in sorted(parties.supervisors(project))]
    assert project.place_id is not None
    roles += [
        ("council_member", member.person_id) for member in session_queries.members(project.place_id, today)
    ]
    codes: dict[int, set[str]] = defaultdict(set)
    kin: dict[int, set[int]] = defaultdict(set)
    names: dict[int, set[str]] = defaultdict(set)
    interests_query = select(
        Interest.person_id, Interest.credit_code, Interest.kin_id, Interest.organisation
    ).where(
        Interest.place_id == project.place_id, or_(Interest.until_on.is_(None), Interest.until_on > today)
    )
    for person_id, credit_code, kin_id, organisation in db.session.execute(interests_query):
        names[person_id] |= {fold_name(organisation)} - {""}
        codes[person_id] |= {credit_code} - {""}
        kin[person_id] |= {kin_id} if kin_id else set()
    marks_by_person = matching.marks_of({person_id for _, person_id in roles} | set().union(*kin.values()))
    return [
        Overseer(
            person_id,
            role,
            marks_by_person[person_id],
            frozenset(codes[person_id]) if role == "council_member" else frozenset(),
            {relative: marks_by_person[relative] for relative in sorted(kin[person_id])}
            if role == "council_member"
            else {},
            frozenset(names[person_id]) if role == "council_member" else frozenset(),
        )
        for role, person_id in dict.fromkeys(roles)
    ]


@built_once
def _select_overseeing_roles(paths: Sequence[str], today: date) -> Select[str, int]:
    """Build the query for (role, person id) of current and future holders of overseeing roles in these areas."""
    until = RoleHolding.until_on
    return (
        select(RoleHolding.role, RoleHolding.person_id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(Place.path.in_(paths), RoleHolding.role.in_(OFFICES))
        .where(until.is_(None) | ((until > today) & (until > RoleHolding.from_on)))
        .order_by(RoleHolding.role, RoleHolding.id)
    )


def with_overseers(project: Project, firm: Contractor, now: datetime) -> list[Tie]:
    """Return a contractor's current conflicts of interest with the people who oversee a project."""
    return ties(bidders([firm], now), overseers(project, now))


def barred_from(project: Project, request: PaymentRequest, now: datetime) -> set[int]:
    """Return the ids of people who may not handle a payment request because of a conflict of interest with its
    payee, if that is a repairing company or a replaced contractor.

    A repairing company is compared now; for a replaced contractor the stored results are used.
    """
    if request.mending_id is None:
        return tied_to_payee(request.id)
    contractor = award_queries.contractor(request.invoice_issuer)
    return {tie.person for tie in with_overseers(project, contractor, now) if tie.person is not None}


def found_tied(person_id: int | SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Return a SQL condition that a person represents the row's `Contractor` or has a stored conflict of interest
    with it.

    Only conflicts recorded in invitations to quote that the contractor won count.
    """
    has_award = (
        exists()
        .where(
            Quotation.contractor_id == Contractor.id,
            Award.quotation_id == Quotation.id,
            BidderTie.procurement_id == Quotation.procurement_id,
            BidderTie.contractor_id == Quotation.contractor_id,
            BidderTie.person_id == person_id,
        )
        .correlate_except(Quotation, Award, BidderTie)
    )
    return or_(Contractor.person_id == person_id, has_award)


def is_tied(person_id: int, firm_id: int, now: datetime) -> bool:
    """Return whether a person has a stored or current conflict of interest with a contractor (three queries)."""
    return _is_tied_to_any(person_id, Contractor.id == firm_id, now)


def _is_tied_to_any(person_id: int, which: ColumnElement[bool], now: datetime) -> bool:
    return any(person_id in tied for tied in find_tied(which, [person_id], now).values())


def find_tied(
    which: ColumnElement[bool], person_ids: Collection[int], now: datetime
) -> dict[int, set[int | None]]:
    """Return, by contractor id, who has a stored conflict of interest with it, or one by today's details."""
    query = select(Contractor, Person.id).outerjoin(Person, Person.id.in_(person_ids) & found_tied(Person.id))
    tied: dict[Contractor, set[int | None]] = defaultdict(set)
    for contractor, person_id in db.session.execute(query.where(which)):
        tied[contractor].add(person_id)
    staff = [Overseer(person_id, "", marks) for person_id, marks in matching.marks_of(person_ids).items()]
    return {
        contractor.id: tied[contractor] | {tie.person for tie in ties([bidder], staff)}
        for contractor, bidder in zip(tied, bidders(list(tied), now), strict=True)
    }


def own_ties(person_id: int, role: str, now: datetime) -> list[Tie]:
    """Return a person's current conflicts of interest with any contractor, looked up by the person's hashes."""
    overseer = Overseer(person_id, role, matching.marks_of([person_id])[person_id])
    contractors = db.session.scalars(
        *_select_matching_contractors(person_id, [mark for _kind, mark in overseer.marks])
    ).all()
    return ties(bidders(contractors, now), [overseer]) if contractors else []


@built_once
def _select_matching_contractors(person_id: int, marks: Sequence[bytes]) -> Select[Contractor]:
    matching_ids = select(ContractorMatchHash.contractor_id).where(ContractorMatchHash.mark.in_(marks))
    represented_ids = select(Contractor.id).where(Contractor.person_id == person_id).correlate(None)
    return select(Contractor).where(Contractor.id.in_(union(matching_ids, represented_ids)))


def find_tied_contractor_ids(person_id: int, now: datetime) -> set[int]:
    has_award = exists().where(
        Quotation.procurement_id == BidderTie.procurement_id,
        Quotation.contractor_id == BidderTie.contractor_id,
        Award.quotation_id == Quotation.id,
    )
    stored_ids = db.session.scalars(
        select(BidderTie.contractor_id).where(BidderTie.person_id == person_id, has_award)
    )
    return {*stored_ids, *(tie.firm for tie in own_ties(person_id, "", now))}


def require_untied(person_id: int, firm_id: int | None, now: datetime) -> None:
    """Raise `Refused` (403) if a person has a conflict of interest with the contractor; None passes."""
    require(firm_id is None or not is_tied(person_id, firm_id, now), refusals.TIED_TO_FIRM)


def require_untied_from_payees(person_id: int, request_ids: Collection[int | None], now: datetime) -> None:
    if ids := [request_id for request_id in request_ids if request_id is not None]:
        payees = union(
            *(
                select(code).where(PaymentRequest.id.in_(ids))
                for code in (PaymentRequest.invoice_issuer, PAYEE_CODE)
            )
        )
        require(
            not _is_tied_to_any(person_id, Contractor.credit_code.in_(payees), now), refusals.TIED_TO_FIRM
        )


def whole_finance_tied(path: str, firm_id: int, now: datetime, aside: Collection[int] = ()) -> bool:
    """Return whether there are finance staff and all have a conflict or are in `aside`."""
    finance_ids = {holder.person_id for holder in people_queries.holders(path, now, ("finance",))}
    return bool(finance_ids) and all(
        person_id in aside or is_tied(person_id, firm_id, now) for person_id in finance_ids
    )


def tied_to_winner(project_id: int, person_ids: Collection[int], now: datetime) -> set[int]:
    """Return those of `person_ids` who now have a conflict of interest with the project's awarded contractor."""
    award = (award_queries.award(project_id) or find_imported_contract(project_id)) if person_ids else None
    if award is None:
        return set()
    contractor = db.session.get_one(Contractor, award.contractor_id)
    candidates = [
        Overseer(person_id, "", marks) for person_id, marks in matching.marks_of(person_ids).items()
    ]
    return {tie.person for tie in ties(bidders([contractor], now), candidates) if tie.person is not None}
