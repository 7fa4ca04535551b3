"""The command that records an award made elsewhere and posts its notice E1 (X3)."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.models import File
from micro_projects.community.people import matching
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.execution.activities.project_changes import cancel_coming_activities
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors.log_names import mark_name
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.rules import Registration
from micro_projects.execution.external_awards import queries, rules
from micro_projects.execution.external_awards.models import ExternalAward
from micro_projects.execution.external_awards.rules import AwardRecord, Bid
from micro_projects.execution.procurement import actions as procurement_actions
from micro_projects.execution.procurement import award_actions, conflict_queries
from micro_projects.execution.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.project import award_queries, parties, refusals, task_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.providers.actions import add_provider
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

RECORDED = N_("项目%(code)s“%(title)s”在系统外采购（%(source)s），登记报价%(count)d份。报价未经本系统密封。")


def require_recordable(project: Project) -> None:
    """Raise `Refused` while there is an award, a pending change of scope or an unopened invitation."""
    require(project.state in ("funded", "procuring"), refusals.NOT_RUNNING)
    require(award_queries.award(project.id) is None, refusals.AWARD_STANDS)
    require(project_queries.open_variation(project.id) is None, refusals.VARIATION_OPEN)
    previous = award_queries.procurement(project.id)
    require(not (previous and previous.awaits_opening), refusals.NOT_OPENED)


def record_award(by: Actor, project: Project, record: AwardRecord, now: datetime) -> Award:
    """Store and publish the bids, then make the award with the same checks as after an opening here."""
    permit(by, "project.award", project.place_id, project.path)
    parties.require_no_conflict_of_interest(by, project)
    require_recordable(project)
    _validate_record(project, record, now)
    scan = db.session.get_one(File, require_found(record.file_id, rules.SCAN_NEEDED))
    bids = _identify_bidders(by, project, record.bids, now)
    if project.state == "funded":
        audit_trail.apply_transition(project, MACHINE, "procure", by=by, at=now)
        cancel_coming_activities(project, "procuring", now)
    task_actions.complete_task(project, "procure", now)
    task_actions.complete_task(project, "purchase", now)
    procurement = _create_procurement(by, project, record.source, now)
    _store_bids(procurement, record, bids, now)
    audit_trail.write_audit_entry(
        by, "project.record_external_award", project.ref, now, number=procurement.number
    )
    _disclose_bids(project, procurement, record, bids, scan, now)
    for bid in bids.values():
        slips.check_amount(project.code, bid.amount, project.approved, slips.BUDGET)
    winner = next(contractor for contractor, bid in bids.items() if bid.won)
    try:
        return award_actions.award(by, project, winner.id, record.reason, now)
    except Refused as error:
        if advice := rules.ADVICE.get(error.refusal):
            raise Refused(replace(error.refusal, next=advice), **error.facts) from error
        raise


def _validate_record(project: Project, record: AwardRecord, now: datetime) -> None:
    """Raise `Refused` unless the record is complete and explains why it replaces any earlier quotations."""
    require(record.source in rules.SOURCES, refusals.NO_SUCH_PART)
    require(sum(bid.won for bid in record.bids) == 1, rules.ONE_WINNER)
    require(record.days > 0, refusals.NO_DAYS)
    first_day = date.min if project.is_imported else project.born_at.astimezone(ZONE).date()
    require(first_day <= record.awarded_on <= now.astimezone(ZONE).date(), rules.WRONG_DATE)
    previous = award_queries.procurement(project.id)
    if previous is not None and award_queries.quotations(previous.id):
        require(record.reason.strip(), rules.REPLACES_QUOTATIONS)


def _identify_bidders(
    by: Actor, project: Project, bids: Sequence[Bid], now: datetime
) -> dict[Contractor, Bid]:
    """Return the bids by contractor, lowest first, adding new bidders to the register."""
    identified: dict[Contractor, Bid] = {}
    for bid in bids:
        name = bid.bidder.name
        require(bid.amount > ZERO, rules.WRONG_AMOUNT, name=name)
        earlier = {
            (matching.bare(other.bidder.name), other.bidder.credit_code) for other in identified.values()
        }
        require((matching.bare(name), bid.bidder.credit_code) not in earlier, rules.LISTED_TWICE, name=name)
        contractor = _find_contractor(bid.bidder, now) or _register_bidder(by, project, bid, now)
        require(contractor not in identified, rules.LISTED_TWICE, name=name)
        require(contractor_queries.suspended_until(contractor.id, now) is None, rules.SUSPENDED, name=name)
        identified[contractor] = bid
    return dict(sorted(identified.items(), key=lambda item: item[1].amount.fen))


def _find_contractor(bidder: Registration, now: datetime) -> Contractor | None:
    """Return the bidder's entry in the register, if any. A partial match is refused: it might be someone else."""
    matches = queries.list_matching_contractors(bidder)
    if not matches:
        return None
    contractor = matches[0]
    is_same = len(matches) == 1 and matching.bare(contractor.name) == matching.bare(bidder.name)
    if bidder.credit_code:
        is_same &= bidder.credit_code == contractor.credit_code
    elif bidder.phone:  # tells namesakes apart
        (known,) = conflict_queries.bidders([contractor], now)
        is_same &= ("phone", matching.mark("phone", bidder.phone)) in known.marks
    require(
        is_same, rules.MISMATCH, name=bidder.name, registered=contractor.name, code=contractor.credit_code
    )
    return contractor


def _register_bidder(by: Actor, project: Project, bid: Bid, now: datetime) -> Contractor:
    """Register a bidder as working on paper, with the details that reveal conflicts of interest."""
    details = bid.bidder
    if bid.kind == "individual":
        details = replace(details, owner=details.owner or details.name)
    is_complete = details.owner and details.phone and (details.credit_code or bid.kind != "company")
    require(is_complete, rules.DETAILS_NEEDED, name=details.name)
    office = next(
        holding
        for holding in by.holdings
        if holding.role == "officer" and project.path.startswith(holding.path)
    )
    return add_provider(by, office, details, contact=details.owner, kind=bid.kind, now=now, on_paper=True)


def _create_procurement(by: Actor, project: Project, source: str, now: datetime) -> Procurement:
    """Create the procurement that holds the bids, needing as many as an invitation here would."""
    method = procurement_actions.method(project)
    procurement = Procurement(
        project_id=project.id,
        number=project_queries.next_number(Procurement, project.id),
        attempt=procurement_actions.get_next_attempt(award_queries.procurement(project.id)),
        method=method,
        need=1 if method == "single" else get_ruleset(project).quotations,
        source=source,
        text="",
        public_key=secrets.token_bytes(32),  # must be unique, but seals nothing
        invited_by=by.id,
        invited_at=now,
        opens_at=now,
    )
    db.session.add(procurement)
    db.session.flush()
    return procurement


def _store_bids(
    procurement: Procurement, record: AwardRecord, bids: dict[Contractor, Bid], now: datetime
) -> None:
    """Store the bids as quotations without receipts, and close the procurement to further ones."""
    db.session.add(
        ExternalAward(
            procurement_id=procurement.id,
            awarded_on=record.awarded_on,
            reference=record.reference,
            file_id=record.file_id,
        )
    )
    db.session.add_all(
        Quotation(
            procurement_id=procurement.id,
            contractor_id=contractor.id,
            amount=bid.amount,
            days=record.days if bid.won else None,
            receipt="",
            salt="",
            text="",
            at=now,
        )
        for contractor, bid in bids.items()
    )
    db.session.flush()
    procurement.opened_at = now
    db.session.flush()


def _disclose_bids(
    project: Project,
    procurement: Procurement,
    record: AwardRecord,
    bids: dict[Contractor, Bid],
    scan: File,
    now: datetime,
) -> None:
    """Publish the bids and the hash of their scan. Links between the parties follow in notice E1."""
    facts = {
        "awarded_on": record.awarded_on.isoformat(),
        "document": scan.sha256.hex(),
        "method": record.source,
        "number": procurement.number,
        "quotations": [
            {"contractor": contractor.credit_code, "fen": bid.amount.fen, "name": mark_name(contractor)}
            | ({"days": record.days} if bid.won else {})
            for contractor, bid in bids.items()
        ],
        "reference": mark_user_text(record.reference),
    }
    source = build_message(rules.SOURCES[record.source])
    message = build_message(RECORDED, code=project.code, title=project.title, source=source, count=len(bids))
    disclose(project, "awarded_elsewhere", message, now, facts)
