"""Commands to suspend a contractor from quoting (X3), after a public notice (E7) open to objection."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.community.journal.actions import apply_transition
from micro_projects.disclosure.facts.own_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.firms import queries as firm_queries
from micro_projects.execution.firms.models import Contractor, Suspension
from micro_projects.execution.firms.rules import GROUNDS
from micro_projects.execution.project import queries, rules
from micro_projects.execution.project.actions import pack_of
from micro_projects.execution.project.disclosing import as_corrected, disclose, post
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
    if contract is None or firm_queries.suspension(project.id, contract.contractor_id, ground, known_at):
        return None
    firm = db.session.get_one(Contractor, contract.contractor_id)
    made = Suspension(
        contractor_id=firm.id,
        project_id=project.id,
        ground=ground,
        text=text,
        begins_at=None,
        ends_at=None,
        state=SUSPENSION.start,
        state_since=now,
    )
    made.notice_id = _post(by, project, firm, made, told or text, now).id
    db.session.add(made)
    db.session.flush()
    return made


def _post(
    by: Actor,
    project: Project,
    firm: Contractor,
    made: Suspension,
    text: str,
    now: datetime,
    corrects: Notice | None = None,
) -> Notice:
    """Post and return notice E7 of a contractor's proposed suspension, optionally correcting an earlier one."""
    months = pack_of(project).suspension_months
    words = build_message(
        NOTICED,
        firm=firm.name,
        code=project.code,
        title=project.title,
        ground=GROUNDS[made.ground],
        months=months,
    )
    facts = {**_facts(firm, made), "months": months, "text": mark_user_text(text)}
    return post(by, "E7", project, words, facts, now, corrects)


def _facts(firm: Contractor, made: Suspension) -> dict[str, Any]:
    """Return the public log facts naming the contractor and the ground for suspension."""
    return {"contractor": {"credit_code": firm.credit_code, "name": firm.name}, "ground": made.ground}


def suspension_stands(project: Project, by: Actor, now: datetime) -> None:
    """Impose and publish the suspensions of the project's contractors from quoting whose public notice (E7) has
    taken effect.
    """
    permit(by, "project.impose_suspension", project.place_id, project.path)
    for made, firm in firm_queries.to_impose(project.id):
        until = rules.add_months(now.astimezone(ZONE).date(), pack_of(project).suspension_months)
        made.begins_at, made.ends_at = now, midnight(until, ZONE)
        _move(made, "impose", by, now)
        words = build_message(IMPOSED, firm=firm.name, until=made.ends_at, ground=GROUNDS[made.ground])
        disclose(
            project, "firm_suspended", words, now, {**_facts(firm, made), "ends_at": made.ends_at.isoformat()}
        )


def suspension_upheld(by: Actor, project: Project, outcome: str, notice: Notice, now: datetime) -> None:
    """Apply an upheld objection to the public notice (E7) of a contractor's suspension: outcome `fact` posts a
    correction, any other voids the suspension.
    """
    notice = as_corrected(notice, project)
    made = firm_queries.of_notice(notice.id)
    if made is None or made.state != "noticed":
        return
    firm = db.session.get_one(Contractor, made.contractor_id)
    if outcome == "fact":
        made.notice_id = _post(by, project, firm, made, made.text_told, now, notice).id
        db.session.flush()
        return
    _move(made, "void", by, now)
    facts = {**_facts(firm, made), "outcome": outcome}
    disclose(project, "suspension_void", build_message(VOID, firm=firm.name), now, facts)


def _move(made: Suspension, act: str, by: Actor, now: datetime) -> None:
    """Apply the state transition `act` (`impose` or `void`) to a contractor's suspension from quoting."""
    apply_transition(made, SUSPENSION, act, by=by, at=now, contractor=made.contractor_id)
