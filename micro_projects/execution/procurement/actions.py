"""X3: invite quotations; a firm seals its own, replaces or withdraws it until the opening."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, timedelta

from micro_projects.community.journal import actions as journal
from micro_projects.community.journal.actions import apply_transition
from micro_projects.community.letters import actions as inbox
from micro_projects.community.people import queries as people
from micro_projects.community.places import queries as places
from micro_projects.execution.firms import queries as firm_queries
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.procurement import keys, sealing
from micro_projects.execution.procurement.models import Procurement, ProcurementFile, Quotation
from micro_projects.execution.procurement.queries import open_at, papers_of, papers_that_hold, rescoped_since
from micro_projects.execution.procurement.receipt import Quoted
from micro_projects.execution.project import asked_queries, award_queries, queries, refusals, rules, waiting
from micro_projects.execution.project.actions import pack_of
from micro_projects.execution.project.disclosing import disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import INVITED, QUOTATIONS_LOST, QUOTE_AGAIN, url
from micro_projects.execution.project.parties import firm_of
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.access import permit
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
    """Invite quotations: one (with a reason in `text`) or several, by the amount.

    `papers` are files to quote by: a key of `rules.PAPERS` and the file's id.
    """
    permit(by, "project.procure", project.place_id, project.path)
    apply_transition(project, MACHINE, "procure", by=by, at=now)
    waiting.complete_task(project, "procure", now)
    return _invite(by, project, text, opens_at, 1, now, papers or {})


def reinvite(
    by: Actor,
    project: Project,
    text: str,
    opens_at: datetime,
    now: datetime,
    papers: Mapping[str, int] | None = None,
) -> Procurement:
    """Invite once more: too few, too dear, or the award did not stand. Papers hold on, unless the content changed."""
    permit(by, "project.reinvite", project.place_id, project.path)
    require(project.state == "procuring", refusals.NOT_RUNNING)
    require(award_queries.award(project.id) is None, refusals.AWARD_STANDS)
    require(queries.open_variation(project.id) is None, refusals.VARIATION_OPEN)
    before = award_queries.procurement(project.id)
    require(before is None or before.opened_at is not None, refusals.NOT_OPENED)
    require(may_reinvite(before), refusals.ALREADY_REINVITED)
    waiting.complete_task(project, "award", now)
    kept = {one.what: one.file.id for one in papers_that_hold(before)}
    return _invite(by, project, text, opens_at, _next_attempt(before), now, {**kept, **(papers or {})})


def may_reinvite(before: Procurement | None) -> bool:
    """Firms are invited twice at most, unless the last invitation or its award did not stand, or money was added."""
    if before is None or before.attempt == 1:
        return True
    return _counts_for_nothing(before) or rescoped_since(before) or cut_short(before)


def _next_attempt(before: Procurement | None) -> int:
    if before is None or _counts_for_nothing(before):
        return 1
    return before.attempt if cut_short(before) else 2


def cut_short(invitation: Procurement) -> bool:
    """Whether holidays entered since left the firms less than their working days: it is repeated, not counted."""
    project = queries.by_id(invitation.project_id)
    first = places.due_after(invitation.invited_at, pack_of(project).quote_days)
    return invitation.method == "several" and invitation.opens_at < first


def _counts_for_nothing(invitation: Procurement) -> bool:
    """It or its award fell, or it asked one firm where the money asks for several: the next is a first one."""
    if invitation.void_at is not None or award_queries.was_awarded(invitation.id):
        return True
    return invitation.method == "single" and method(queries.by_id(invitation.project_id)) == "several"


def money(project: Project) -> Money:
    """What quotations are invited for: the resolved amount, with what was added or contributed since."""
    return max(project.approved, ledger.balance(project.id, "committed"))


def method(project: Project) -> str:
    """``single`` where one firm may be asked, by that money; else ``several``."""
    return rules.method(money(project), pack_of(project).quotations_from)


def earliest(project: Project, now: datetime) -> datetime:
    """When quotations invited now may be opened: the pack's working days from now on; a single one at any time."""
    return now if method(project) == "single" else places.due_after(now, pack_of(project).quote_days)


def usual_opening(project: Project, now: datetime) -> datetime:
    """Ten o'clock on the first working day after the firms had their time: what an invitation begins with."""
    return places.due_after(now, pack_of(project).quote_days + 1) - timedelta(hours=14)


def _invite(
    by: Actor,
    project: Project,
    text: str,
    opens_at: datetime,
    attempt: int,
    now: datetime,
    papers: Mapping[str, int],
) -> Procurement:
    pack, how = pack_of(project), method(project)
    require(how == "several" or text.strip(), refusals.REASON_NEEDED)
    require(opens_at > now, refusals.OPENS_TOO_SOON)
    first = earliest(project, now)
    require(opens_at >= first, refusals.TOO_SHORT_TO_QUOTE, days=pack.quote_days, at=first)
    invitation = Procurement(
        project_id=project.id,
        number=queries.next_number(Procurement, project.id),
        attempt=attempt,
        method=how,
        need=1 if how == "single" else pack.quotations,
        text=text,
        public_key=keys.pairs().make(),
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
        ProcurementFile(procurement_id=invitation.id, file_id=file, what=what)
        for what, file in papers.items()
    )
    db.session.flush()
    journal.write_audit_entry(by, "project.invite", project.ref, now, number=invitation.number, method=how)
    waiting.open_task(project, "open", "officer", now, due=opens_at + timedelta(days=1))
    inbox.send_notification(
        _invited(project, now), build_message(INVITED, title=project.title, at=opens_at), url(project), now
    )
    words = build_message(
        INVITATION, code=project.code, title=project.title, need=invitation.need, opens=opens_at
    )
    facts = {"attempt": attempt, "method": how, "opens_at": opens_at.isoformat(), "text": text}
    hashes = {"documents": [one.file.sha256.hex() for one in papers_of(invitation)]} if papers else {}
    disclose(project, "invite", words, now, facts | hashes)
    return invitation


def _invited(project: Project, now: datetime) -> list[int]:
    told = {h.person_id for h in people.holders(project.path, now, ("contractor",))}
    told -= {*asked_queries.proposers(project), *db.session.scalars(firm_queries.select_suspended(now))}
    return sorted(told)


def restored(since: datetime, now: datetime) -> None:
    """The database is as it was at `since`. Who has quoted since is not known: all who were invited hear of it."""
    for project, invitation in open_at(since):
        facts = {"title": project.title, "since": {"moment": since.isoformat()}}
        if now < invitation.opens_at and keys.pairs().private(invitation.public_key) is not None:
            words = build_message(QUOTE_AGAIN, **facts, at=invitation.opens_at)
        else:
            words = build_message(QUOTATIONS_LOST, **facts)
        inbox.send_notification(_invited(project, now), words, url(project), now, at_once=True)


def require_can_quote(
    by: Actor, project: Project, amount: Money, days: int, now: datetime
) -> tuple[Contractor, Procurement]:
    """The firm that quotes and the invitation it answers; refused when this could not be sealed now."""
    permit(by, "project.quote", project.place_id, project.path)
    firm = firm_of(by)
    require(amount > ZERO, NOTHING_TO_MOVE)
    require(days > 0, refusals.NO_DAYS)
    require(by.id not in asked_queries.proposers(project), refusals.OWN_PROPOSAL)
    require_not_suspended(firm, now)
    return firm, _running(project, now)


def quote(
    by: Actor,
    project: Project,
    amount: Money,
    days: int,
    text: str,
    now: datetime,
    instead: str | None = None,
) -> Quotation:
    """Seal a firm's quotation, in place of its earlier one: from here on nobody reads it, the firm included.

    `instead` is the receipt that stood when the firm looked through it (none: an empty one). A page sent again
    brings no quotation back that was replaced or withdrawn since.
    """
    firm, invitation = require_can_quote(by, project, amount, days, now)
    quotation = award_queries.own_quotation(invitation.id, firm.id)
    require(instead in (None, quotation.receipt if quotation else ""), refusals.QUOTED_MEANWHILE)
    said = Quoted(project.code, invitation.number, firm.credit_code, amount.fen, days, text, sealing.salt())
    if quotation is None:
        quotation = Quotation(procurement_id=invitation.id, contractor_id=firm.id)
        db.session.add(quotation)
    quotation.sealed, quotation.receipt = sealing.seal(invitation.public_key, said), said.receipt()
    quotation.at, quotation.withdrawn_at = now, None
    db.session.flush()
    journal.write_audit_entry(by, "project.quote", project.ref, now, number=invitation.number)
    return quotation


def require_not_suspended(firm: Contractor, now: datetime) -> None:
    """Refuse a firm that is not to quote or be awarded for some months."""
    until = firm_queries.suspended_until(firm.id, now)
    require(until is None, refusals.SUSPENDED, firm=firm.name, until=until)


def withdraw_quotation(by: Actor, project: Project, now: datetime) -> None:
    """A firm takes its own back before the opening: nothing of it stays but that it was there."""
    permit(by, "project.quote", project.place_id, project.path)
    invitation, firm = _running(project, now, refusals.WITHDRAWING_OVER), firm_of(by)
    quotation = award_queries.own_quotation(invitation.id, firm.id)
    require(quotation is not None and quotation.sealed is not None, refusals.NOT_QUOTED)
    assert quotation is not None
    quotation.sealed, quotation.withdrawn_at = None, now
    db.session.flush()
    journal.write_audit_entry(by, "project.withdraw_quotation", project.ref, now, number=invitation.number)


def _running(project: Project, now: datetime, over: Refusal = refusals.QUOTING_OVER) -> Procurement:
    invitation = require_found(award_queries.procurement(project.id), refusals.NO_SUCH_PART)
    in_time = project.state == "procuring" and invitation.opened_at is None and now < invitation.opens_at
    require(in_time, over, at=invitation.opens_at)
    return invitation
