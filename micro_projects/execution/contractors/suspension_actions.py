"""Commands to suspend a contractor from quoting (X3) after a public notice (E7), and to lift a suspension."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail.actions import apply_transition, write_audit_entry
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places.queries import due_after
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices.actions import shut_gates
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors.conflict_queries import require_untied
from micro_projects.execution.contractors.log_names import mark_name, name_in_summary
from micro_projects.execution.contractors.models import Contractor, Suspension
from micro_projects.execution.contractors.rules import GROUNDS, HEARING_DAYS, STILL_HEARING
from micro_projects.execution.project import queries, refusals, rules
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import as_corrected, disclose, post
from micro_projects.execution.project.machine import SUSPENSION
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

NOTICED = N_(
    "%(firm)s在项目%(code)s“%(title)s”中：%(ground)s。按规则将暂停承接项目%(months)d个月；"
    "这家单位和任何人都可以在公示期内提出异议，由没有参与过的人答复。"
)
IMPOSED = N_("%(firm)s暂停承接项目，到%(until)s为止，到期自动恢复。原因：%(ground)s。")
VOID = N_("对%(firm)s暂停承接公示的异议成立，不暂停这家单位。")
_LIFTED = N_("经区里复核，解除对%(firm)s的暂停承接（公示%(notice)s）。")
_KEPT = N_("经区里复核，维持对%(firm)s的暂停承接（公示%(notice)s）。")


def suspend(
    by: Actor,
    project: Project,
    ground: str,
    text: str,
    now: datetime,
    *,
    told: str = "",
    known_at: datetime | None = None,
    contractor_id: int | None = None,
) -> Suspension | None:
    """Post the public notice (E7) to suspend a contractor, by default the project's latest, from quoting; `ground`
    is a key of `rules.GROUNDS`, such as `defect`.

    Returns the pending suspension, or None if there is no contract or this ground already led to one. Call it
    when a person decides, after the contractor could answer. `told` replaces `text` in the notice when that was
    published earlier and may have been redacted. `known_at` is when a continuing fact was first reported; a
    contractor cleared since then is not put on notice again.
    """
    if contractor_id is None and (contract := queries.newest_contract(project.id)):
        contractor_id = contract.contractor_id
    if contractor_id is None or contractor_queries.suspension(project.id, contractor_id, ground, known_at):
        return None
    contractor = db.session.get_one(Contractor, contractor_id)
    suspension = Suspension(
        contractor_id=contractor.id,
        project_id=project.id,
        ground=ground,
        text=text,
        begins_at=None,
        ends_at=None,
        state=SUSPENSION.start,
        state_since=now,
    )
    suspension.notice_id = _post_suspension_notice(by, project, contractor, suspension, told or text, now).id
    db.session.add(suspension)
    db.session.flush()
    return suspension


def _post_suspension_notice(
    by: Actor,
    project: Project,
    contractor: Contractor,
    suspension: Suspension,
    text: str,
    now: datetime,
    corrects: Notice | None = None,
) -> Notice:
    """Post and return notice E7 of a contractor's proposed suspension, optionally correcting an earlier one."""
    months = get_ruleset(project).suspension_months
    message = build_message(
        NOTICED,
        firm=name_in_summary(contractor),
        code=project.code,
        title=project.title,
        ground=build_message(GROUNDS[suspension.ground]),
        months=months,
    )
    facts = {**_build_log_facts(contractor, suspension), "months": months, "text": mark_user_text(text)}
    return post(by, "E7", project, message, facts, now, corrects)


def _build_log_facts(contractor: Contractor, suspension: Suspension) -> dict[str, Any]:
    return {
        "contractor": {"credit_code": contractor.credit_code, "name": mark_name(contractor)},
        "ground": suspension.ground,
    }


def impose_after_notice(project: Project, by: Actor, now: datetime) -> None:
    """Impose and publish the suspensions from quoting whose public notice (E7) has taken effect."""
    permit(by, "project.impose_suspension", project.place_id, project.path)
    for suspension, contractor in contractor_queries.to_impose(project.id):
        until = rules.add_months(now.astimezone(ZONE).date(), get_ruleset(project).suspension_months)
        suspension.begins_at = now
        suspension.ends_at = midnight(until, ZONE)
        _transition_suspension(suspension, "impose", by, now)
        message = build_message(
            IMPOSED,
            firm=name_in_summary(contractor),
            until=suspension.ends_at,
            ground=build_message(GROUNDS[suspension.ground]),
        )
        disclose(
            project,
            "firm_suspended",
            message,
            now,
            {**_build_log_facts(contractor, suspension), "ends_at": suspension.ends_at.isoformat()},
        )


def suspension_upheld(by: Actor, project: Project, outcome: str, notice: Notice, now: datetime) -> None:
    """On an upheld objection to E7, outcome `fact` posts a correction; any other voids the suspension."""
    notice = as_corrected(notice, project)
    suspension = contractor_queries.of_notice(notice.id)
    if suspension is None or suspension.state != "noticed":
        return
    contractor = db.session.get_one(Contractor, suspension.contractor_id)
    if outcome == "fact":
        suspension.notice_id = _post_suspension_notice(
            by, project, contractor, suspension, suspension.text_told, now, notice
        ).id
        db.session.flush()
        return
    _transition_suspension(suspension, "void", by, now)
    facts = {**_build_log_facts(contractor, suspension), "outcome": outcome}
    disclose(project, "suspension_void", build_message(VOID, firm=name_in_summary(contractor)), now, facts)


def review_suspension(by: Actor, suspension: Suspension, reason: str, now: datetime, *, keep: bool) -> None:
    """Lift a suspension with a public reason, or `keep` one that an earlier release's scheduler started."""
    project = queries.by_id(suspension.project_id)
    permit(by, "project.review_suspension", project.place_id, project.path)
    require_untied(by.id, suspension.contractor_id, now)
    require(reason.strip(), refusals.REASON_NEEDED)
    require(suspension.awaits_review if keep else SUSPENSION.can(suspension.state, "lift"), WRONG_STATE)
    notice = db.session.get_one(Notice, suspension.notice_id)
    if keep:
        require(suspension.state != "void", WRONG_STATE)
        require_time_to_answer(notice.posted_at, now)
    suspension.awaits_review = False
    suspension.review = reason
    if keep:
        write_audit_entry(by, "project.review_suspension", project.ref, now, notice=notice.code)
    else:
        _transition_suspension(suspension, "lift", by, now)
        shut_gates([notice], [project.id])
    contractor = db.session.get_one(Contractor, suspension.contractor_id)
    message = build_message(_KEPT if keep else _LIFTED, firm=name_in_summary(contractor), notice=notice.code)
    announce_decision(project, contractor, message, reason, now)
    impose_after_notice(project, CLOCK_ACTOR, now)  # a kept one whose notice has ended meanwhile


def require_time_to_answer(since: datetime, now: datetime) -> None:
    """Raise `Refused` while a contractor that was told of a ground at `since` may still answer."""
    until = due_after(since, HEARING_DAYS)
    require(now >= until, STILL_HEARING, until=until)


def announce_decision(
    project: Project, contractor: Contractor, message: Sentence, reason: str, now: datetime
) -> None:
    """Publish a decision on a suspension that needs no notice, with its reason, and tell the contractor."""
    disclose(project, "suspension_decided", message, now, {"reason": mark_user_text(reason)})
    send_notification([contractor.person_id], message, f"/contractors/{contractor.credit_code}", now)


def _transition_suspension(suspension: Suspension, act: str, by: Actor, now: datetime) -> None:
    apply_transition(suspension, SUSPENSION, act, by=by, at=now, contractor=suspension.contractor_id)
