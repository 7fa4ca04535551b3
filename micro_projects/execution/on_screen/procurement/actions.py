"""Commands to invite quotations and to submit, replace or withdraw a sealed quotation (X3)."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import Calendar, add_working_days
from micro_projects.execution.activities.project_changes import cancel_coming_activities
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.providers.queries import has_unfinished_contract
from micro_projects.execution.contractors.rules import PAYEE_KINDS
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.on_screen.procurement import sealing
from micro_projects.execution.on_screen.procurement.models import Procurement, ProcurementFile, Quotation
from micro_projects.execution.on_screen.procurement.queries import (
    list_bidder_ids,
    list_reusable_documents,
    open_at,
    papers_of,
    rescoped_since,
)
from micro_projects.execution.on_screen.procurement.receipt import QuotationContent
from micro_projects.execution.on_screen.procurement.rules import WITHDRAWN
from micro_projects.execution.project import (
    award_queries,
    hook_queries,
    queries,
    refusals,
    rules,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import INVITED, QUOTATIONS_LOST, QUOTE_AGAIN, url
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.parties import get_represented_contractor
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.i18n.messages import build_message

INVITATION = N_("项目%(code)s“%(title)s”邀请报价，至少%(need)d家，%(opens)s截止并当众开启。")


def procure(
    by: Actor,
    project: Project,
    text: str,
    opens_at: datetime,
    now: datetime,
    papers: Mapping[str, int] | None = None,
) -> Procurement:
    """Start procurement and return its first invitation to quote.

    The amount decides whether several quotations are needed; asking for one needs a reason in `text`. `papers` maps
    keys of `rules.PAPERS` to file ids.
    """
    permit_step(by, "project.procure", project)
    # Replacing an imported contractor leaves the project procuring, without any invitation yet.
    if project.state != "procuring" or award_queries.procurement(project.id):
        apply_transition(project, MACHINE, "procure", by=by, at=now)
        cancel_coming_activities(project, "procuring", now)
    require_unblocked(project, "procure")
    task_actions.complete_task(project, "procure", now)
    attempt = get_next_attempt(award_queries.procurement(project.id))
    return _create_invitation(by, project, text, opens_at, attempt=attempt, now=now, documents=papers or {})


def reinvite(
    by: Actor,
    project: Project,
    text: str,
    opens_at: datetime,
    now: datetime,
    papers: Mapping[str, int] | None = None,
) -> Procurement:
    """Issue and return a further invitation to quote, after the previous one produced no lasting award.

    The earlier documents are reused unless the scope changed. Raises `Refused` if no further attempt is allowed.
    """
    permit_step(by, "project.reinvite", project)
    require(project.state == "procuring", refusals.NOT_RUNNING)
    require(award_queries.award(project.id) is None, refusals.AWARD_STANDS)
    require_unblocked(project, "award")
    previous = award_queries.procurement(project.id)
    require(not (previous and previous.awaits_opening), refusals.NOT_OPENED)
    require(may_reinvite(previous), refusals.ALREADY_REINVITED)
    task_actions.complete_task(project, "award", now)
    carried_documents = {document.what: document.file.id for document in list_reusable_documents(previous)}
    return _create_invitation(
        by, project, text, opens_at, get_next_attempt(previous), now, {**carried_documents, **(papers or {})}
    )


def may_reinvite(before: Procurement | None) -> bool:
    """Return whether another invitation to quote may follow the invitation `before`.

    The limit is two, unless the last one or its award was voided, it was cut short by holidays or the project was
    rescoped.
    """
    if before is None or before.attempt == 1:
        return True
    return _is_disregarded(before) or rescoped_since(before) or was_quoting_period_cut_short(before)


def get_next_attempt(previous: Procurement | None) -> int:
    """Return the attempt number, 1 or 2, of the invitation to quote that follows `previous`."""
    if previous and previous.void_why == WITHDRAWN and not list_bidder_ids(previous.id):
        return previous.attempt  # with bidders, a second attempt would let one of them win alone
    if previous is None or _is_disregarded(previous):
        return 1
    return previous.attempt if was_quoting_period_cut_short(previous) else 2


def was_quoting_period_cut_short(invitation: Procurement) -> bool:
    """Return whether holidays added later left bidders too few working days; the attempt then does not count."""
    project = queries.by_id(invitation.project_id)
    return is_cut_short(invitation, get_ruleset(project).quote_days, place_queries.calendar())


def is_cut_short(invitation: Procurement, quote_days: int, calendar: Calendar) -> bool:
    """Return whether a competition left fewer than `quote_days` working days by this calendar."""
    earliest_opening = add_working_days(invitation.invited_at, quote_days, calendar)
    return not invitation.source and invitation.method == "several" and invitation.opens_at < earliest_opening


def _is_disregarded(invitation: Procurement) -> bool:
    """Return whether this invitation to quote is disregarded, so that the next one counts as a first attempt.

    It is if it was voided or led to an award, or asked one bidder although several are now required.
    """
    if invitation.void_at is not None or award_queries.was_awarded(invitation.id):
        return True
    return invitation.method == "single" and method(queries.by_id(invitation.project_id)) == "several"


def get_budget(project: Project) -> Money:
    """Return the procurement budget: the approved amount, or the committed balance if that is higher."""
    return max(project.approved, funds_queries.balance(project.id, "committed"))


def method(project: Project) -> str:
    """Return the procurement method for the project's budget: `single` or `several` quotations."""
    return rules.method(
        max(get_budget(project), project.procedure_amount), get_ruleset(project).quotations_from
    )


def get_earliest_opening(project: Project, now: datetime) -> datetime:
    """Count from an invitation issued now; a single quotation has no minimum period."""
    return (
        now if method(project) == "single" else place_queries.due_after(now, get_ruleset(project).quote_days)
    )


def usual_opening(project: Project, now: datetime) -> datetime:
    """Return the default time for opening quotations.

    The default is 10:00 on the first working day after the quotation period.
    """
    return place_queries.due_after(now, get_ruleset(project).quote_days + 1) - timedelta(hours=14)


def _create_invitation(
    by: Actor,
    project: Project,
    text: str,
    opens_at: datetime,
    attempt: int,
    now: datetime,
    documents: Mapping[str, int],
) -> Procurement:
    """Create and publish an invitation to quote, and notify the eligible bidders."""
    require(project.stopped_at is None, urgent_rules.STOPPED)
    ruleset = get_ruleset(project)
    procurement_method = method(project)
    require(procurement_method == "several" or text.strip(), refusals.REASON_NEEDED)
    require(opens_at > now, refusals.OPENS_TOO_SOON)
    earliest_opening = get_earliest_opening(project, now)
    require(
        opens_at >= earliest_opening,
        refusals.TOO_SHORT_TO_QUOTE,
        days=ruleset.quote_days,
        at=earliest_opening,
    )
    invitation = Procurement(
        project_id=project.id,
        number=queries.next_number(Procurement, project.id),
        attempt=attempt,
        method=procurement_method,
        need=1 if procurement_method == "single" else ruleset.quotations,
        text=text,
        public_key=sealing.pairs().make(),
        invited_by=by.id,
        invited_at=now,
        opens_at=opens_at,
        opened_at=None,
        opened_by=None,
        void_at=None,
        void_why=None,
    )
    db.session.add(invitation)
    db.session.flush()
    db.session.add_all(
        ProcurementFile(procurement_id=invitation.id, file_id=file, what=kind)
        for kind, file in documents.items()
    )
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "project.invite", project.ref, now, number=invitation.number, method=procurement_method
    )
    task_actions.open_task(project, "open", "officer", now, due=opens_at + timedelta(days=1))
    inbox.send_notification(
        _list_invitee_ids(project, now),
        build_message(INVITED, title=project.title, at=opens_at),
        f"{url(project)}/procurement",
        now,
    )
    message = build_message(
        INVITATION, code=project.code, title=project.title, need=invitation.need, opens=opens_at
    )
    facts = {"attempt": attempt, "method": procurement_method, "opens_at": opens_at.isoformat(), "text": text}
    hashes = (
        {"documents": [document.file.sha256.hex() for document in papers_of(invitation)]} if documents else {}
    )
    disclose(project, "invite", message, now, facts | hashes)
    return invitation


def _list_invitee_ids(project: Project, now: datetime) -> list[int]:
    invitee_ids = {holder.person_id for holder in people_queries.holders(project.path, now, ("contractor",))}
    invitee_ids -= {
        *hook_queries.proposers(project),
        *db.session.scalars(contractor_queries.select_suspended(now)),
    }
    return sorted(invitee_ids)


def notify_bidders_of_restore(since: datetime, now: datetime) -> None:
    """Notify invited bidders, after a backup from `since` was restored, that later quotations may be lost."""
    for project, invitation in open_at(since):
        facts = {"title": project.title, "since": {"moment": since.isoformat()}}
        if now < invitation.opens_at and sealing.pairs().private(invitation.public_key) is not None:
            message = build_message(QUOTE_AGAIN, **facts, at=invitation.opens_at)
        else:
            message = build_message(QUOTATIONS_LOST, **facts)
        inbox.send_notification(
            _list_invitee_ids(project, now), message, f"{url(project)}/procurement", now, at_once=True
        )


def require_can_quote(
    by: Actor, project: Project, amount: Money, days: int, now: datetime
) -> tuple[Contractor, Procurement]:
    """Validate a quotation and return the bidder and the open invitation.

    Raises `Refused` if quoting is closed, the amount or days are not positive, or the bidder is suspended or is
    connected with the proposal's authors.
    """
    permit_step(by, "project.quote", project)
    firm = get_represented_contractor(by)
    require(firm.kind not in PAYEE_KINDS, refusals.NO_CONTRACTOR)
    require(amount > ZERO, NOTHING_TO_MOVE)
    require(days > 0, refusals.NO_DAYS)
    require(firm.person_id not in hook_queries.proposers(project), refusals.OWN_PROPOSAL)
    require_not_suspended(firm, now)
    return firm, _require_open_invitation(project, now)


def quote(
    by: Actor,
    project: Project,
    amount: Money,
    days: int,
    text: str,
    now: datetime,
    instead: str | None = None,
) -> Quotation:
    """Encrypt and store a quotation, replacing the bidder's earlier one, and return it.

    Not even the bidder can read it before the opening. `instead` is the receipt current when the form was previewed
    (empty if none), so that resubmitting a stale page cannot restore an old quotation.
    """
    firm, invitation = require_can_quote(by, project, amount, days, now)
    if firm.on_paper and not has_unfinished_contract(firm.id):
        firm.on_paper = False  # it now takes its own steps
    quotation = award_queries.own_quotation(invitation.id, firm.id)
    require(instead in (None, quotation.receipt if quotation else ""), refusals.QUOTED_MEANWHILE)
    content = QuotationContent(
        project=project.code,
        number=invitation.number,
        contractor=firm.credit_code,
        fen=amount.fen,
        days=days,
        text=text,
        salt=sealing.salt(),
    )
    if quotation is None:
        quotation = Quotation(procurement_id=invitation.id, contractor_id=firm.id)
        db.session.add(quotation)
    quotation.sealed = sealing.seal(invitation.public_key, content)
    quotation.receipt = content.receipt()
    quotation.at = now
    quotation.withdrawn_at = None
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.quote", project.ref, now, number=invitation.number)
    return quotation


def require_not_suspended(firm: Contractor, now: datetime) -> None:
    until = contractor_queries.suspended_until(firm.id, now)
    require(until is None, refusals.SUSPENDED, firm=firm.name, until=until)


def withdraw_quotation(by: Actor, project: Project, now: datetime) -> None:
    """Withdraw the bidder's quotation before the opening, erasing its content."""
    permit_step(by, "project.quote", project)
    invitation = _require_open_invitation(project, now, refusals.WITHDRAWING_OVER)
    contractor = get_represented_contractor(by)
    quotation = award_queries.own_quotation(invitation.id, contractor.id)
    require(quotation is not None and quotation.sealed is not None, refusals.NOT_QUOTED)
    assert quotation is not None
    quotation.sealed = None
    quotation.withdrawn_at = now
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "project.withdraw_quotation", project.ref, now, number=invitation.number
    )


def _require_open_invitation(
    project: Project, now: datetime, closed_refusal: Refusal = refusals.QUOTING_OVER
) -> Procurement:
    invitation = require_found(award_queries.procurement(project.id), refusals.NO_SUCH_PART)
    require(invitation.void_at is None, refusals.INVITATION_VOID)
    in_time = project.state == "procuring" and invitation.opened_at is None and now < invitation.opens_at
    require(in_time, closed_refusal, at=invitation.opens_at)
    return invitation
