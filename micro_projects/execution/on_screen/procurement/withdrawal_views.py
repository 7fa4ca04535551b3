"""Views to ask for and decide the withdrawal of an award or an invitation (X3)."""

from __future__ import annotations

from datetime import datetime

from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.procurement import queries
from micro_projects.execution.project import award_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.execution.project.forms import DecideWithdrawal, Reason
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.optimistic_lock import record_version, require_unchanged
lazy from micro_projects.execution.on_screen.procurement import pages, withdrawal_actions

bp.add_app_template_global(queries.list_withdrawals)


@bp.route("/projects/<code>/withdrawal", methods=["GET", "POST"])
@allow("project.request_withdrawal")
def request_withdrawal(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = Reason()
    award = award_queries.award(project.id)
    record_version(award.id if award else 0)

    def save_request(at: datetime) -> None:
        current = award_queries.award(project.id)
        require_unchanged(current.id if current else 0)
        withdrawal_actions.request_withdrawal(get_actor(), project, form.reason.data or "", at)

    return handle_project_form(
        project,
        "project.request_withdrawal",
        form,
        save_request,
        title=_("撤回中选结果") if award else _("撤回报价邀请"),
        states=("procuring",),
        lede=_("经财务确认后，可在批准金额内改选其他报价，无需开会，但须重新公示。")
        if award
        else _("经财务确认后，本次报价全部作废，不计入邀请次数。"),
    )


@bp.route("/projects/<code>/withdrawal/decide", methods=["GET", "POST"])
@allow("project.decide_withdrawal")
def decide_withdrawal(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = DecideWithdrawal()
    withdrawal = queries.find_open_withdrawal(project.id)
    record_version(withdrawal.id if withdrawal else 0)

    def save_decision(at: datetime) -> None:
        if current := queries.find_open_withdrawal(project.id):
            require_unchanged(current.id)
        if form.confirmed.data == "yes":
            withdrawal_actions.confirm_withdrawal(get_actor(), project, at)
        else:
            withdrawal_actions.decline_withdrawal(get_actor(), project, form.reason.data or "", at)

    return handle_project_form(
        project,
        "project.decide_withdrawal",
        form,
        save_decision,
        title=_("决定是否撤回"),
        template="execution/procurement/withdrawal.html",
        withdrawal=withdrawal,
        lines=pages.comparison(withdrawal.invitation).lines if withdrawal else (),
    )
