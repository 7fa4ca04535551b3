"""A notice to rectify (整改通知) as a finding: the worker answers, and a colleague records the office's verdict."""

from datetime import date, datetime

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import second_person
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_, require
from micro_projects.supervision.oversight import notifications
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.supervision.oversight.findings import addressees, review_handover
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.findings.models import Finding, FindingReview
from micro_projects.supervision.oversight.machine import FINDING
from micro_projects.supervision.oversight.outside import rules
from micro_projects.supervision.oversight.outside.models import OutsideInspection
from micro_projects.supervision.oversight.rules import NO_FINDING, SAYS_NOTHING
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_RAISED = N_("上级检查%(code)s要求整改，列为发现事项%(finding)s。")
_SENT_BACK = N_("检查单位要求对发现事项%(finding)s继续整改。")
_WITHDRAWN = N_("上级检查%(code)s的记录已撤回，发现事项%(finding)s无需答复。")
_TO_ANSWER = N_("请答复整改通知%(finding)s。已经答复的，请按实际日期补录。")


def open_rectification(by: Actor, inspection: OutsideInspection, text: str, now: datetime) -> None:
    finding = finding_actions.create_finding(
        by,
        inspection.about,
        "defect",
        text,
        now,
        raised_as="outside",
        offices="worker",
        due=_compute_end(inspection.deadline_on),
        outside=inspection,
    )
    set_due(finding, inspection.deadline_on, now)
    finding_actions.disclose_finding(
        finding,
        "finding.raised",
        build_message(_RAISED, code=inspection.code, finding=finding.code),
        now,
        text,
        addressees=finding.offices,
        happened_on=inspection.happened_on.isoformat(),
        responsible_office=finding.office,
        severity=finding.severity,
        **_describe_due(finding),
    )
    _notify(finding, _TO_ANSWER, now)


def set_due(finding: Finding, deadline: date | None, now: datetime) -> None:
    """Give the pending answer the office's deadline, and leave time to type an answer that met it."""
    due = finding.due_at = _compute_end(deadline)
    finding.grace_until = due and place_queries.due_after(
        max(due - datetime.resolution, now), rules.GRACE_DAYS
    )
    finding.overdue_at = None


def _compute_end(deadline: date | None) -> datetime | None:
    return midnight(deadline, ZONE, 1) if deadline else None


def _describe_due(finding: Finding) -> dict[str, str]:
    return {"rectify_by": finding.last_day.isoformat()} if finding.last_day else {}


def record_verdict(
    by: Actor,
    finding: Finding,
    text: str,
    now: datetime,
    *,
    is_settled: bool,
    given_on: date | None = None,
    deadline: date | None = None,
) -> None:
    """Record that the office is content with the answer, or wants more, perhaps by a new `deadline`."""
    permit(by, "outside_inspection.confirm", finding.place_id, finding.path)
    require(finding.outside_id, NO_FINDING)
    act = "record_close" if is_settled else "record_send_back"
    FINDING.target(finding.state, act)
    second_person.require_independent(
        by, [finding_queries.get_last_answerer_id(finding)], now, rules.OWN_ANSWER
    )
    require(is_settled or text.strip(), SAYS_NOTHING)
    given_on = finding_actions.check_earlier_day(finding, given_on, now)
    deadline = None if is_settled else deadline
    rules.check_deadline(deadline, given_on or now.astimezone(ZONE).date())
    apply_transition(finding, FINDING, act, by=by, at=now, number=finding.answers)
    _add_review(by, finding, text, now, is_settled=is_settled, given_on=given_on)
    set_due(finding, deadline, now)
    facts = _describe_due(finding) | finding_actions.describe_day(given_on)
    kind, words = (
        ("finding.closed", finding_actions.CLOSED) if is_settled else ("finding.sent_back", _SENT_BACK)
    )
    finding_actions.disclose_finding(
        finding, kind, build_message(words, finding=finding.code), now, text, **facts
    )
    _notify(finding, notifications.CLOSED if is_settled else _TO_ANSWER, now)


def drop_rectification(by: Actor, finding: Finding, now: datetime) -> None:
    """End an unanswered notice whose inspection was withdrawn. The correction gives the reason."""
    assert finding.outside is not None
    apply_transition(finding, FINDING, "record_drop", by=by, at=now, number=0)
    set_due(finding, None, now)
    message = build_message(_WITHDRAWN, code=finding.outside.code, finding=finding.code)
    finding_actions.disclose_finding(finding, "finding.dropped", message, now)


def correct_deadline(finding: Finding, deadline: date, now: datetime) -> None:
    finding.deadline_at = _compute_end(deadline)
    if finding.state == "raised" and not finding.answers:
        set_due(finding, deadline, now)


def _add_review(
    by: Actor, finding: Finding, text: str, now: datetime, *, is_settled: bool, given_on: date | None
) -> None:
    db.session.add(
        FindingReview(
            finding_id=finding.id,
            number=finding.answers,
            by_id=by.id,
            at=now,
            settled=is_settled,
            text=text,
            given_on=given_on,
        )
    )


def _notify(finding: Finding, words: str, now: datetime) -> None:
    people = addressees.find_people(finding, finding.offices, now)
    send_notification(people, build_message(words, finding=finding.code), review_handover.url(finding), now)
