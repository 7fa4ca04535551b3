"""Commands to suspend a contractor from quoting (X3), after a public notice (E7) open to objection."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors.log_names import mark_name, name_in_summary
from micro_projects.execution.contractors.models import Contractor, Suspension
from micro_projects.execution.contractors.rules import GROUNDS
from micro_projects.execution.project import queries, rules
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import as_corrected, disclose, post
from micro_projects.execution.project.machine import SUSPENSION
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

NOTICED = N_(
    "%(firm)s在项目%(code)s“%(title)s”中：%(ground)s。按规则将暂停承接项目%(months)d个月；"
    "这家单位和任何人都可以在公示期内提出异议，由没有参与过的人答复。"
)
IMPOSED = N_("%(firm)s暂停承接项目，到%(until)s为止，到期自动恢复。原因：%(ground)s。")
VOID = N_("对%(firm)s暂停承接公示的异议成立，不暂停这家单位。")


def suspend(
    by: Actor,
    project: Project,
    ground: str,
    text: str,
    now: datetime,
    *,
    told: str = "",
    known_at: datetime | None = None,
) -> Suspension | None:
    """Post the public notice (E7) to suspend the project's contractor from quoting; `ground` is a key of
    `rules.GROUNDS`, such as `defect`.

    Returns the pending suspension, or None if there is no contract or this ground already led to one. Call it in
    the transaction that establishes the ground. `told` replaces `text` in the notice when that was published
    earlier and may have been redacted. `known_at` is when a continuing fact was first reported; a contractor
    cleared since then is not put on notice again.
    """
    contract = queries.newest_contract(project.id)
    if contract is None or contractor_queries.suspension(
        project.id, contract.contractor_id, ground, known_at
    ):
        return None
    contractor = db.session.get_one(Contractor, contract.contractor_id)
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
        ground=GROUNDS[suspension.ground],
        months=months,
    )
    facts = {**_build_log_facts(contractor, suspension), "months": months, "text": mark_user_text(text)}
    return post(by, "E7", project, message, facts, now, corrects)


def _build_log_facts(contractor: Contractor, suspension: Suspension) -> dict[str, Any]:
    """Return the public log facts naming the contractor and the ground for suspension."""
    return {
        "contractor": {"credit_code": contractor.credit_code, "name": mark_name(contractor)},
        "ground": suspension.ground,
    }


def impose_after_notice(project: Project, by: Actor, now: datetime) -> None:
    """Impose and publish the suspensions of the project's contractors from quoting whose public notice (E7) has
    taken effect.
    """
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
            ground=GROUNDS[suspension.ground],
        )
        disclose(
            project,
            "firm_suspended",
            message,
            now,
            {**_build_log_facts(contractor, suspension), "ends_at": suspension.ends_at.isoformat()},
        )


def suspension_upheld(by: Actor, project: Project, outcome: str, notice: Notice, now: datetime) -> None:
    """Apply an upheld objection to the public notice (E7) of a contractor's suspension: outcome `fact` posts a
    correction, any other voids the suspension.
    """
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


def _transition_suspension(suspension: Suspension, act: str, by: Actor, now: datetime) -> None:
    """Apply the state transition `act` (`impose` or `void`) to a contractor's suspension from quoting."""
    apply_transition(suspension, SUSPENSION, act, by=by, at=now, contractor=suspension.contractor_id)
