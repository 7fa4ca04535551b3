"""X3: who takes an office after an award is compared with its firm, as everybody was who held one then."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import exists, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people import alike
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.execution.procurement import rules, tie_queries
from micro_projects.execution.project import queries, waiting
from micro_projects.execution.project.models import Award, BidderTie, Contractor, Procurement, Quotation, Wait
from micro_projects.extensions import db
from micro_projects.statements import starts_with


def compare(holding: RoleHolding, now: datetime) -> None:
    """Keep what ties them to a firm that won in their places, with each invitation that it won."""
    if holding.role not in tie_queries.OFFICES:
        return
    there = select(Place.id).where(starts_with(Place.path, db.session.get_one(Place, holding.place_id).path))
    projects = select(SubjectRow.id).where(SubjectRow.place_id.in_(there), SubjectRow.kind == "project")
    won = select(Quotation.contractor_id).where(
        Quotation.procurement_id.in_(select(Procurement.id).where(Procurement.project_id.in_(projects))),
        exists().where(Award.quotation_id == Quotation.id),
    )
    firms = db.session.scalars(select(Contractor).where(Contractor.id.in_(won))).all()
    if not firms:
        return
    person_id = holding.person_id
    own = rules.Overseer(person_id, holding.role, alike.marks_of([person_id])[person_id])
    tied_in: set[int] = set()
    for tie in rules.ties(tie_queries.bidders(firms, now), [own]):
        facts = {"contractor_id": tie.firm, "person_id": person_id, "role": tie.role, "why": tie.why}
        known = select(BidderTie.id).filter_by(**facts, procurement_id=Quotation.procurement_id)
        its = won.with_only_columns(Quotation.procurement_id).where(Quotation.contractor_id == tie.firm)
        new = db.session.scalars(its.where(~known.exists())).all()
        db.session.add_all(BidderTie(procurement_id=one, other_id=None, at=now, **facts) for one in new)
        tied_in.update(new)
    db.session.flush()
    if tied_in:
        _ask_for_another(holding.role, tied_in, now)


def _ask_for_another(role: str, invitations: set[int], now: datetime) -> None:
    """What waits for their office in those projects may be on no desk."""
    projects = select(Procurement.project_id).where(Procurement.id.in_(invitations))
    open_ = select(Wait).where(Wait.project_id.in_(projects), Wait.met_at.is_(None))
    for wait in db.session.scalars(open_.order_by(Wait.id)).all():
        if role == ("finance" if wait.what == "reclaim" else wait.holder):
            waiting.ask_for_another(queries.by_id(wait.project_id), wait.what, wait.holder, now, wait.ref_id)
