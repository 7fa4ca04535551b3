"""Views in which a contractor is heard, an officer decides on its suspension and the district reviews one."""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import RadioField, TextAreaField
from wtforms.fields import SelectChoice

from micro_projects.community.places.queries import due_after
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.blueprint import bp
from micro_projects.execution.contractors import hearing_actions, queries, rules, suspension_actions
from micro_projects.execution.contractors.models import Contractor, Hearing
from micro_projects.execution.project import parties, refusals
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.execution.project.forms import Reason
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.forms import Form, at_most, require_choice, required
from micro_projects.web.optimistic_lock import record_version, require_unchanged

_TEMPLATE = "execution/suspension.html"


class _Answer(Form):
    text = TextAreaField(
        _l("情况说明"), [required(), at_most(1000)], description=_l("仅供街道决定时参考，不公开。")
    )


class _Decision(Reason):
    outcome = RadioField(
        _l("决定"),
        [require_choice()],
        choices=[SelectChoice("clear", _l("不予暂停承接")), SelectChoice("suspend", _l("暂停承接"))],
    )


def _load_open_hearing(project: Project, number: int) -> tuple[Hearing, Contractor]:
    hearing = require_found(queries.find_hearing(project.id, number), rules.NO_SUSPENSION)
    require(hearing.decided_at is None, WRONG_STATE)
    return hearing, db.session.get_one(Contractor, hearing.contractor_id)


@bp.route("/projects/<code>/hearings/<int:number>/answer", methods=["GET", "POST"])
@allow("project.answer_hearing")
def answer_hearing(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    hearing, contractor = _load_open_hearing(project, number)
    require(parties.acts_for(get_actor(), project, contractor), refusals.NOT_YOUR_CONTRACT)
    form = _Answer()
    return handle_project_form(
        project,
        "project.answer_hearing",
        form,
        lambda at: hearing_actions.answer_hearing(get_actor(), hearing, form.text.data, at),
        title=_("就是否暂停承接说明情况"),
        template=_TEMPLATE,
        previewed=False,  # at most one fixed sentence is published
        contractor=contractor,
        hearing=hearing,
        until=due_after(hearing.opened_at, rules.HEARING_DAYS),
        is_clerk=parties.is_clerk(get_actor(), project, contractor),
    )


@bp.route("/projects/<code>/hearings/<int:number>/decide", methods=["GET", "POST"])
@allow("project.decide_hearing")
def decide_hearing(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    hearing, contractor = _load_open_hearing(project, number)
    form = _Decision()
    record_version(len(hearing.answer))

    def save_decision(at: datetime) -> None:
        """Decide, unless an answer arrived after the page was loaded."""
        require_unchanged(len(hearing.answer))
        suspend = form.outcome.data == "suspend"
        hearing_actions.decide_hearing(get_actor(), hearing, form.reason.data, at, suspend=suspend)

    return handle_project_form(
        project,
        "project.decide_hearing",
        form,
        save_decision,
        title=_("决定是否暂停承接"),
        lede=_("没有登记不等于没有办理，请先向该单位核实。决定暂停的，经公示后生效。"),
        label=_("预览将公开的内容"),
        template=_TEMPLATE,
        contractor=contractor,
        hearing=hearing,
        until=due_after(hearing.opened_at, rules.HEARING_DAYS),
    )


@bp.route("/notices/<code>/suspension", methods=["GET", "POST"])
@allow("project.review_suspension")
def review_suspension(code: str) -> ResponseReturnValue:
    """Show and handle the district's review of the suspension that a notice announced."""
    suspension = require_found(queries.of_notice(log_queries.notice(code).id), rules.NO_SUSPENSION)
    require(suspension.state != "void", WRONG_STATE)
    contractor = db.session.get_one(Contractor, suspension.contractor_id)
    form = _Decision()
    form.outcome.choices = [SelectChoice("clear", _("解除暂停承接"))]
    if suspension.awaits_review:
        form.outcome.choices.append(SelectChoice("suspend", _("维持暂停承接")))
    return handle_project_form(
        project_queries.by_id(suspension.project_id),
        "project.review_suspension",
        form,
        lambda at: suspension_actions.review_suspension(
            get_actor(), suspension, form.reason.data, at, keep=form.outcome.data == "suspend"
        ),
        title=_("复核暂停承接"),
        lede=_("此项暂停由系统因到期未登记答复而自动发起，未经任何人核实。请先核实缺陷是否已修复。")
        if suspension.awaits_review
        else "",
        label=_("预览将公开的内容"),
        template=_TEMPLATE,
        back=url_for("projects.contractor", credit_code=contractor.credit_code),
        contractor=contractor,
        suspension=suspension,
    )
