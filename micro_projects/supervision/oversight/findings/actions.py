"""Commands that raise, answer, review and close findings, and hold payments on them (X7)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log.writer import disclose
from micro_projects.execution.contractors.providers.actions import enter_statement
from micro_projects.execution.facts import recovery_queries
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.project import page_queries
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.parties import CLERKS
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.subject import Subject
from micro_projects.supervision.oversight import hookspecs as oversight_hookspecs
from micro_projects.supervision.oversight import notifications, queries, rules
from micro_projects.supervision.oversight.findings import (
    addressees,
    escalation_actions,
    review_handover,
    review_queries,
)
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.findings import rules as finding_rules
from micro_projects.supervision.oversight.findings.models import (
    FindingAnswer,
    FindingAttachment,
    FindingReview,
    PaymentHold,
)
from micro_projects.supervision.oversight.machine import FINDING
from micro_projects.supervision.oversight.models import Finding
from micro_projects.supervision.oversight.outside.rules import NO_HOLD
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.supervision.oversight.visits.actions import require_serving
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

RAISED = {
    "supervisor": N_("居民监督员对%(about)s提出发现事项%(finding)s，须在%(due)s前书面答复。"),
    "auditor": N_("审计员对%(about)s提出发现事项%(finding)s，须在%(due)s前书面答复。"),
    "affairs": N_("居务监督委员会对%(about)s提出发现事项%(finding)s，须在%(due)s前书面答复。"),
    "paper": N_("%(about)s的单据经核实有误，列为发现事项%(finding)s，须在%(due)s前书面答复。"),
    "objection": N_("对%(about)s的异议成立，列为发现事项%(finding)s，须在%(due)s前书面答复。"),
}
ANSWERED = N_("发现事项%(finding)s已作书面答复，提出人在%(due)s前复查。")
PARTLY_ANSWERED = N_("发现事项%(finding)s已有一方（%(office)s）书面答复，其他各方须在%(due)s前答复。")
TAKEN_OVER = N_("发现事项%(finding)s已作书面答复，提出人已经卸任，由%(holder)s在%(due)s前复查。")
SENT_BACK = N_("发现事项%(finding)s复查没有通过，须在%(due)s前再次书面答复。")
CLOSED = N_("发现事项%(finding)s已经了结。")
CLOSED_UNRECOVERED = N_("发现事项%(finding)s已经了结，涉及金额中还有%(amount)s尚未追回。")
DROPPED = N_("发现事项%(finding)s由提出人撤回。")
HELD = N_("居民监督员凭发现事项%(finding)s暂缓项目%(about)s的下一笔付款。")
LIFTED = N_("项目%(about)s因发现事项%(finding)s暂缓的付款恢复办理。")
LATE = {
    "raised": N_(
        "发现事项%(finding)s到期尚无书面答复记录：应由社区工作者、承接单位或街道专员办理，%(due)s到期。"
    ),
    "answered": N_("发现事项%(finding)s的答复到期尚无复查记录：应由提出人办理，%(due)s到期。"),
}
LATE_ADDRESSEES = N_("发现事项%(finding)s还有%(n)d方的书面答复尚未登记，%(due)s到期。")
TO_FINANCE = N_("发现事项%(finding)s涉及%(amount)s。如有款项退回，请在该事项页面登记。")
LATE_TAKEN_OVER = N_("发现事项%(finding)s的答复到期尚无复查记录：应由%(holder)s办理，%(due)s到期。")
_ANSWERED_OUTSIDE = N_("整改通知%(finding)s已于%(day)s答复。")
_ANSWERED_IN_TIME = N_("整改通知%(finding)s已于%(day)s按期答复。")


def raise_finding(
    by: Actor,
    about: SubjectRow,
    severity: str,
    text: str,
    now: datetime,
    *,
    inspection: Inspection | None = None,
    photo: StoredUpload | None = None,
    alt: str = "",
    payment: int | None = None,
    amount: Money | None = None,
    office: str = finding_rules.ANY_HANDLER,
    others: Sequence[str] = (),
    deadline: date | None = None,
    documents: Sequence[StoredUpload] = (),
    acting_for: str = "",
) -> Finding:
    """Create, publish and return a finding about a subject, and notify those who must answer it.

    The actor must be the project's supervisor, an auditor or a supervisory committee member. `payment` is a payment
    number. The responsible `office` and each of the `others` answer separately. `acting_for` is the role in whose
    place the actor checked a vote, or else ``objection`` or ``paper`` for one that they upheld.
    """
    if acting_for not in ("objection", "paper"):  # deciding it was the permission, and no role is needed
        permit(by, "sample.check" if acting_for else "finding.raise", about.place_id, about.path)
    raised_as = acting_for or _require_raiser_role(by, about)
    require(text.strip(), rules.SAYS_NOTHING)
    require(amount is None or amount > ZERO, NOTHING_TO_MOVE)
    if payment is not None:
        require(about.kind == "project", rules.NOTHING_THERE)
        page_queries.payment(about.id, payment)
    ref = Subject(about.kind, about.id)
    file = attach_file(by, photo, ref, about.place_id, about.path, alt, now) if photo else None
    project = db.session.get(Project, about.id)
    if project and (
        project.purchase or (project.on_paper and not finding_queries.contractor_person(project.id))
    ):
        # Neither a reimbursed worker nor a supplier known only from papers could answer as a contractor.
        office, *others = ("worker" if name == "contractor" else name for name in (office, *others))
    finding = create_finding(
        by,
        about,
        severity,
        text,
        now,
        raised_as=raised_as,
        offices=" ".join(finding_rules.choose_addressees(office, others, about_payment=payment is not None)),
        due=_compute_deadline(severity, deadline, now),
        inspection_id=inspection.id if inspection else None,
        payment=payment,
        file_id=file.id if file else None,
        amount=amount,
    )
    _require_staffed(finding, [office, *others], now)
    _announce(by, finding, documents, now)
    return finding


def create_finding(
    by: Actor,
    about: SubjectRow,
    severity: str,
    text: str,
    now: datetime,
    *,
    raised_as: str,
    offices: str,
    due: datetime | None,
    **columns: Any,
) -> Finding:
    """Store and audit a finding. The caller checks the permission, and publishes it."""
    code = f"{about.code}-F{finding_queries.next_number(about.id)}"
    subject = audit_trail.new_subject("finding", code, about.place_id, about.path, about.cycle_id)
    finding = Finding(
        id=subject.id,
        subject=subject,
        about_id=about.id,
        about_kind=about.kind,
        about_code=about.code,
        severity=severity,
        text=text,
        raised_by=by.id,
        raised_as=raised_as,
        raised_at=now,
        answers=0,
        due_at=due,
        overdue_at=None,
        deadline_at=due,
        addressees=offices,
        awaiting=offices,
        state=FINDING.start,
        state_since=now,
        **columns,
    )
    db.session.add(finding)
    db.session.flush()
    ref = Subject(about.kind, about.id)
    audit_trail.write_audit_entry(
        by, "finding.raise", ref, now, finding=code, severity=severity, raised_as=raised_as
    )
    return finding


def _compute_deadline(severity: str, chosen: date | None, now: datetime) -> datetime:
    if chosen is None:
        return place_queries.due_after(now, rules.ANSWER_DAYS[severity])
    days = (chosen - now.astimezone(ZONE).date()).days
    require(0 < days <= finding_rules.LONGEST_DEADLINE_DAYS, finding_rules.BAD_DEADLINE)
    return midnight(chosen, ZONE, 1)


def _require_staffed(finding: Finding, offices: Sequence[str], now: datetime) -> None:
    """Raise `Refused` if nobody could answer for one of the named offices."""
    for office in offices:
        staffed = office == finding_rules.ANY_HANDLER or addressees.find_people(finding, [office], now)
        require(staffed, finding_rules.VACANT_OFFICE, office=finding_rules.OFFICES[office])


def _announce(by: Actor, finding: Finding, documents: Sequence[StoredUpload], now: datetime) -> None:
    """Publish a new finding with its documents, and notify its addressees and, about money, finance."""
    code = finding.code
    due = finding.due_at
    url = review_handover.url(finding)
    facts = _attach_documents(by, finding, documents, now)
    if finding.amount:
        facts["fen"] = finding.amount.fen
    facts |= {
        "severity": finding.severity,
        "responsible_office": finding.office,
        "addressees": finding.offices,
    }
    message = build_message(RAISED[finding.raised_as], about=finding.about_code, finding=code, due=due)
    disclose_finding(finding, "finding.raised", message, now, finding.text, **facts)
    oversight_hookspecs.finding_raised.emit(finding, by, now)
    send_notification(
        _find_addressee_ids(finding, now),
        build_message(notifications.RAISED, finding=code, due=due),
        url,
        now,
    )
    if finding.amount and finding.about_kind == "project" and "finance" not in finding.offices:
        message = build_message(TO_FINANCE, finding=code, amount=finding.amount)
        send_notification(addressees.find_people(finding, ["finance"], now), message, url, now)


def _attach_documents(
    by: Actor, finding: Finding, documents: Sequence[StoredUpload], now: datetime
) -> dict[str, Any]:
    """Attach documents to a new finding or its latest answer, and return the facts that publish their hashes."""
    if not documents:
        return {}
    about = Subject(finding.about_kind, finding.about_id)
    for number, document in enumerate(documents, len(finding_queries.list_attachments(finding.id)) + 1):
        title = f"{finding.code} 附件{number}"  # zh only
        file = attach_file(by, document, about, finding.place_id, finding.path, alt=title, now=now)
        db.session.add(FindingAttachment(file_id=file.id, finding_id=finding.id, answer=finding.answers))
    return {"documents": [document.sha256.hex() for document in documents]}


def _require_raiser_role(by: Actor, subject: SubjectRow) -> str:
    """Return `auditor`, `affairs` or `supervisor`."""
    if (office := rules.raises_as(by, subject.path)) != "supervisor":
        return office
    require(subject.kind == "project", rules.NOT_SERVING)
    require_serving(by, db.session.get_one(Project, subject.id))
    return "supervisor"


def answer(
    by: Actor,
    finding: Finding,
    text: str,
    now: datetime,
    *,
    photo: StoredUpload | None = None,
    alt: str = "",
    office: str = "",
    documents: Sequence[StoredUpload] = (),
    given_on: date | None = None,
) -> None:
    """Publish one addressee's answer, by default the actor's own; the last one starts the review."""
    permit(by, "finding.answer", finding.place_id, finding.path)
    require(by.id != finding.raiser_id, rules.OWN_FINDING)
    roles = addressees.find_roles(by, finding)
    require(roles, rules.NOT_YOUR_PROJECT)
    require(text.strip(), rules.SAYS_NOTHING)
    FINDING.target(finding.state, "answer")
    allowed = addressees.list_answerable(by, finding)
    office = office or next(iter(allowed), "")
    require(office in allowed, finding_rules.NOT_AWAITED)
    given_on = check_earlier_day(finding, given_on, now)
    _replace_recused_supervisors(finding, now)
    number = finding.answers + 1
    about = Subject(finding.about_kind, finding.about_id)
    file = attach_file(by, photo, about, finding.place_id, finding.path, alt, now) if photo else None
    provider = addressees.find_paper_provider(finding) if office == "contractor" and roles & CLERKS else None
    if provider:
        enter_statement(by, db.session.get_one(Project, finding.about_id), provider, "finding", now)
    db.session.add(
        FindingAnswer(
            finding_id=finding.id,
            number=number,
            office=office,
            by_superior=office not in {*roles, finding_rules.ANY_HANDLER},
            by_clerk=provider is not None,
            given_on=given_on,
            by_id=by.id,
            at=now,
            text=text,
            file_id=file.id if file else None,
        )
    )
    remaining = [takeover for takeover in finding.pending if takeover != office]
    if remaining:
        audit_trail.write_audit_entry(by, "finding.answer_in_part", finding.ref, now, number=number)
    else:
        apply_transition(finding, FINDING, "answer", by=by, at=now, number=number)
    finding.answers = number
    finding.awaiting = " ".join(remaining or finding.offices)
    facts = {"addressees": [office], **_attach_documents(by, finding, documents, now)}
    if given_on:
        facts["given_on"] = given_on.isoformat()
    if remaining:
        label = build_message(finding_rules.OFFICES[office])
        message = build_message(PARTLY_ANSWERED, finding=finding.code, office=label, due=finding.due_at)
        disclose_finding(finding, "finding.answered", message, now, text, **facts)
    elif finding.outside_id:
        _await_verdict(finding, text, facts, given_on or now.astimezone(ZONE).date(), now)
    else:
        _start_review(by, finding, text, facts, now)


def check_earlier_day(finding: Finding, day: date | None, now: datetime) -> date | None:
    """Return the real day of the pending answer or review, or None if that is today."""
    today = now.astimezone(ZONE).date()
    if day in (None, today):
        return None
    return check_real_day(day, today, finding_queries.find_last_step_day(finding))


def describe_day(given_on: date | None) -> dict[str, str]:
    return {"happened_on": given_on.isoformat()} if given_on else {}


def _await_verdict(finding: Finding, text: str, facts: dict[str, Any], day: date, now: datetime) -> None:
    """Publish the answer to an outside office, which has no deadline here."""
    words = _ANSWERED_IN_TIME if finding.last_day and day <= finding.last_day else _ANSWERED_OUTSIDE
    finding.due_at = finding.grace_until = finding.overdue_at = None
    message = build_message(words, finding=finding.code, day=to_date_argument(day))
    disclose_finding(finding, "finding.answered", message, now, text, **facts)


def _start_review(by: Actor, finding: Finding, text: str, facts: dict[str, Any], now: datetime) -> None:
    """Publish the last answer of a round and notify the reviewers."""
    due = place_queries.due_after(now, rules.REVIEW_DAYS)
    finding.due_at = due
    finding.overdue_at = None
    takeover = _build_takeover_params(finding, now)
    message = build_message(TAKEN_OVER if takeover else ANSWERED, finding=finding.code, due=due, **takeover)
    disclose_finding(finding, "finding.answered", message, now, text, **facts)
    notification = build_message(
        notifications.TAKEN_OVER if takeover else notifications.ANSWERED, finding=finding.code, due=due
    )
    send_notification(
        review_queries.list_eligible_reviewers(finding, now), notification, review_handover.url(finding), now
    )
    review_handover.ask_for_another(finding, now)
    if rules.hold_ends(finding.rounds):
        _lift_payment_hold(by, finding, now)


def _replace_recused_supervisors(finding: Finding, now: datetime) -> None:
    serving = queries.serving(finding.about_id)
    recused = sorted(serving and serving & list_recused_people(finding.about_id))
    if recused and db.session.get_one(Project, finding.about_id).state not in PROJECT.finals:
        seat_actions.replace(CLOCK_ACTOR, finding.about_id, recused, "conflict", now)


def _build_takeover_params(finding: Finding, now: datetime) -> dict[str, Sentence]:
    """Return the `holder` message parameter if a role took over the review, else an empty dict."""
    reviewer_role = review_queries.get_reviewer_role(finding, now)
    return {} if reviewer_role == "raiser" else {"holder": build_message(rules.REVIEWERS[reviewer_role])}


def close(by: Actor, finding: Finding, text: str, now: datetime, given_on: date | None = None) -> None:
    """Accept the answer to a finding, close it and lift any payment hold. Unrecovered money needs a reason."""
    facts = _record_review(by, finding, "close", text, now, given_on)
    message = build_message(CLOSED, finding=finding.code)
    if outstanding := finding.compute_outstanding(recovery_queries.sum_for_finding(finding.id)):
        require(text.strip(), finding_rules.UNRECOVERED, amount=outstanding)
        message = build_message(CLOSED_UNRECOVERED, finding=finding.code, amount=outstanding)
    disclose_finding(finding, "finding.closed", message, now, text, **facts)


def send_back(by: Actor, finding: Finding, text: str, now: datetime, given_on: date | None = None) -> None:
    require(text.strip(), rules.SAYS_NOTHING)
    facts = _record_review(by, finding, "send_back", text, now, given_on)
    due = finding.due_at = max(_compute_deadline(finding.severity, None, now), finding.deadline_at or now)
    message = build_message(SENT_BACK, finding=finding.code, due=due)
    disclose_finding(finding, "finding.sent_back", message, now, text, **facts)
    notification = build_message(notifications.SENT_BACK, finding=finding.code, due=due)
    send_notification(_find_addressee_ids(finding, now), notification, review_handover.url(finding), now)


def drop(by: Actor, finding: Finding, text: str, now: datetime) -> None:
    require(text.strip(), rules.SAYS_NOTHING)
    _record_review(by, finding, "drop", text, now)
    require(not recovery_queries.sum_for_finding(finding.id), finding_rules.RECOVERED_ALREADY)
    disclose_finding(finding, "finding.dropped", build_message(DROPPED, finding=finding.code), now, text)


def _record_review(
    by: Actor, finding: Finding, act: str, text: str, now: datetime, given_on: date | None = None
) -> dict[str, str]:
    """Return the facts of its real day. `act` is `close`, `send_back` or `drop`; only `send_back` keeps a hold."""
    permit(by, "finding.review", finding.place_id, finding.path)
    require(by.id not in review_queries.list_recused_reviewers(finding), rules.INTERESTED)
    require(may_review(by, finding, now) and (act != "drop" or by.id == finding.raised_by), rules.NOT_RAISER)
    require(act != "drop" or not finding.answers, rules.ANSWERED_ALREADY)
    settled = act != "send_back"
    given_on = check_earlier_day(finding, given_on, now)
    apply_transition(finding, FINDING, act, by=by, at=now, number=finding.answers)
    number = finding.answers if act != "drop" else 0
    db.session.add(
        FindingReview(
            finding_id=finding.id,
            number=number,
            by_id=by.id,
            at=now,
            settled=settled,
            text=text,
            given_on=given_on,
        )
    )
    finding.due_at = finding.overdue_at = None
    db.session.flush()
    if settled:
        notification = build_message(DROPPED if act == "drop" else notifications.CLOSED, finding=finding.code)
        send_notification(_find_addressee_ids(finding, now), notification, review_handover.url(finding), now)
        _lift_payment_hold(by, finding, now)
    return describe_day(given_on)


def may_review(by: Actor | None, finding: Finding, now: datetime) -> bool:
    if by is None or not by.roles.intersection(rules.RAISING_ROLES):
        return False
    return by.id in review_queries.reviewers(
        finding, now
    ) and by.id not in review_queries.list_recused_reviewers(finding)


def hold_payments(by: Actor, finding: Finding, now: datetime) -> None:
    """A supervisor holds the next payment (X7); findings and supervisors have limited holds."""
    permit(by, "finding.hold", finding.place_id, finding.path)
    require(finding.about_kind == "project", rules.NOT_ON_PROJECT)
    require(not finding.outside_id, NO_HOLD)
    require_serving(by, db.session.get_one(Project, finding.about_id))
    require(finding.state != "closed", rules.NOT_OPEN)
    require(finding_queries.hold_of(finding.id) is None, rules.ALREADY_HELD)
    require(not rules.hold_ends(finding.rounds), rules.HELD_ENOUGH)
    require(finding_queries.holds_of(by.id, finding.about_id) < rules.HOLDS_EACH, rules.HELD_TWICE)
    require(not finding.unreviewed, rules.REVIEW_FIRST)
    db.session.add(
        PaymentHold(finding_id=finding.id, project_id=finding.about_id, by_id=by.id, at=now, lifted_at=None)
    )
    db.session.flush()
    audit_trail.write_audit_entry(by, "finding.hold", finding.ref, now, project=finding.about_code)
    message = build_message(HELD, finding=finding.code, about=finding.about_code)
    disclose_finding(finding, "finding.hold", message, now)


def _lift_payment_hold(by: Actor, finding: Finding, now: datetime) -> None:
    hold = finding_queries.hold_of(finding.id)
    if hold is None or hold.lifted_at is not None:
        return
    hold.lifted_at = now
    audit_trail.write_audit_entry(by, "finding.lift_hold", finding.ref, now, project=finding.about_code)
    message = build_message(LIFTED, finding=finding.code, about=finding.about_code)
    disclose_finding(finding, "finding.hold_lifted", message, now)


def disclose_overdue(by: Actor, finding: Finding, now: datetime) -> None:
    """Publish what is overdue and who is responsible. An overdue review lifts the payment hold."""
    permit(by, "finding.disclose_overdue", finding.place_id, finding.path)
    if finding.state == "answered":
        due = finding.due_at
        _replace_recused_supervisors(finding, now)
        if finding.due_at != due:  # recused reviewers were replaced and the deadline reset
            return
    finding.overdue_at = now
    audit_trail.write_audit_entry(by, "finding.overdue", finding.ref, now, state=finding.state)
    takeover = _build_takeover_params(finding, now) if finding.state == "answered" else {}
    message = build_message(
        LATE_TAKEN_OVER if takeover else LATE[finding.state],
        finding=finding.code,
        due=finding.due_at,
        **takeover,
    )
    facts: dict[str, Any] = {}
    if finding.pending and finding.pending != [finding_rules.ANY_HANDLER]:
        message = build_message(
            LATE_ADDRESSEES, finding=finding.code, n=len(finding.pending), due=finding.due_at
        )
        facts["addressees"] = finding.pending
    disclose_finding(finding, "finding.overdue", message, now, **facts)
    escalation_actions.start_escalation(finding, now)
    if finding.state == "answered":
        _lift_payment_hold(by, finding, now)
        review_handover.ask_for_another(finding, now)


def _find_addressee_ids(finding: Finding, now: datetime) -> set[int]:
    finance = ["finance"] if finding.payment else []  # not stored as an addressee by earlier releases
    return addressees.find_people(finding, [*finding.offices, *finance], now)


def disclose_finding(
    finding: Finding, kind: str, words: Sentence, now: datetime, text: str = "", **facts: Any
) -> None:
    disclose(
        kind,
        words,
        place_id=finding.place_id,
        path=finding.path,
        at=now,
        ref=Subject(finding.about_kind, finding.about_id),
        code=finding.about_code,
        facts={"answers": finding.answers, "finding": finding.code, "state": finding.state, **facts},
        # Free text goes in a separate part so that names in it can be redacted.
        attachments={"words": ("text/plain", text.encode())} if text else None,
    )
