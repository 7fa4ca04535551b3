"""What the reader may do on a project's page, although no step waits for it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _
from flask_babel import pgettext

from micro_projects.community.next_steps.display import StepLine
from micro_projects.execution import hookspecs
from micro_projects.execution.on_screen.acceptance.rules import HEARD
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.contracts.variation_actions import VARIABLE
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.project import parties, queries
from micro_projects.execution.project.announce_actions import can_purchase
from micro_projects.execution.project.machine import FOLLOWS_PAPERS, MACHINE
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.step_rules import NO_MANDATE, OBSTACLES, ON_SCREEN
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import may
from micro_projects.web.formatting import ZONE
lazy from micro_projects.execution.on_screen.payments import advance_actions


class Option(NamedTuple):
    """A form of the project, the permission that it needs and whether it applies now."""

    label: str
    endpoint: str
    permission: str
    applies: object


def list_resident_actions(page: ProjectPage, by: Actor | None, now: datetime) -> dict[str, str]:
    """Return labels by URL, most pressing first. A visitor is offered what a resident could do."""
    project = page.project
    evaluation = page.evaluation
    actions = {}
    entry_id = by.roll_entry(project.place_id) if by else None
    if by is None or entry_id is not None:
        if (
            evaluation
            and not evaluation.closed_at
            and now < evaluation.closes_at
            and not (entry_id and hookspecs.has_evaluated(evaluation.id, entry_id))
        ):
            actions[url_for("evaluations.evaluate", code=project.code)] = _("评价这个项目")
        if project.state in HEARD:
            actions[url_for("projects.acceptance", code=project.code, _anchor="impressions")] = _(
                "反馈使用感受"
            )
        if hookspecs.can_volunteer(project, by, now):
            actions[url_for("oversight.call", code=project.code)] = pgettext("button", "报名做监督员")
    return actions | {url_for("neighbourhood.report", about=project.code): _("反映问题")}


def list_optional_links(
    page: ProjectPage, lines: Sequence[StepLine], by: Actor | None, now: datetime
) -> dict[str, str]:
    """Return labels by URL: the reader's optional steps, then the forms that start something new."""
    if by is None:
        return {}
    project = page.project
    links = {line.url: line.what for line in lines if line.url and line.step.optional}
    if not by.roles:
        return links
    steps = {
        line.step.name.removeprefix("project.")
        for line in lines
        if not any(OBSTACLES[name] in line.step.blocked for name in NO_MANDATE)
    }
    is_variable = project.on_paper or project.state in (*VARIABLE, "procuring")
    variation = queries.open_variation(project.id) if is_variable else None
    for option in (
        Option(N_("录入单据"), "papers", "enter_papers", applies=True),
        Option(
            N_("提请议事会表决变更"),
            "rescope",
            "rescope",
            project.on_paper and project.state in FOLLOWS_PAPERS and variation is None,
        ),
        *_list_procurement_options(page, steps, variation, by),
        *_list_contract_options(page, variation, by, now),
    ):
        if project.is_off_screen and option.permission in ON_SCREEN:
            continue
        if option.applies and may(by, f"project.{option.permission}", project.place_id, project.path):
            links.setdefault(url_for(f"projects.{option.endpoint}", code=project.code), _(option.label))
    if (
        project.state in ("funded", "procuring")
        and not (page.award or project.on_paper)
        and may(by, "project.invite_provider", project.place_id, project.path)
    ):
        links[url_for("projects.invite_provider")] = _("邀请承接单位")
    if may(by, "outside_inspection.enter", project.place_id, project.path):
        url = url_for("oversight.enter_outside_inspection", place=page.place_code, project=project.code)
        links[url] = _("登记上级检查或整改通知")
    required = {line.url for line in lines if not line.step.optional}
    return {url: label for url, label in links.items() if url not in required}


def _list_procurement_options(
    page: ProjectPage, steps: set[str], variation: Variation | None, by: Actor
) -> list[Option]:
    project = page.project
    is_choosing = steps & {"award", "reinvite", "rescope"} and variation is None
    invitation = page.procurement if project.state == "procuring" else None
    may_withdraw = invitation and not invitation.void_at and "decide_withdrawal" not in steps
    has_quoted = project.state == "procuring" and procurement_queries.of_bidder(by, page.procurement)
    announce = N_("预告维修日期") if project.small_repair else N_("预告活动或到货日期")
    return [
        Option(announce, "announce_date", "announce_date", "enter_papers" in steps and can_purchase(project)),
        Option(
            N_("邀请报价"),
            "procure",
            "procure",
            "enter_papers" in steps and project.state == "funded" and not invitation,
        ),
        Option(N_("查看报价、确定中选单位"), "procurement", "award", is_choosing and invitation),
        Option(
            N_("撤回中选结果") if page.award else N_("撤回报价邀请"),
            "request_withdrawal",
            "request_withdrawal",
            may_withdraw,
        ),
        Option(N_("更换或撤回报价"), "quote", "quote", has_quoted and "open" in steps),
        Option(
            N_("查看中选结果和全部报价，或提出异议"),
            "procurement",
            "quote",
            has_quoted and "await_notice" in steps and not parties.represents(by, page.contractor),
        ),
    ]


def _list_contract_options(
    page: ProjectPage, variation: Variation | None, by: Actor, now: datetime
) -> list[Option]:
    project = page.project
    termination = page.termination
    state = page.project.state
    is_ending = termination is not None and termination.closed_at is None
    is_provider = page.contract is not None and parties.represents(by, page.contractor)
    has_started = (
        state == "contracted"
        and project.stopped_at
        and page.contract
        and urgent_rules.is_before_stop(page.contract.starts_on, project.stopped_at, ZONE)
    )
    may_vary = state in VARIABLE and not variation and (is_provider or by.holds(parties.CLERKS, project.path))
    may_retract = (
        variation
        and variation.proposed_by == by.id
        and variation.state != "noticed"
        and not variation.waits_for_council
    )
    is_owed = page.owed or (termination and termination.reclaim and termination.reclaimed_at is None)
    return [
        Option(N_("登记开始实施"), "start", "start", has_started),
        Option(N_("提出变更"), "vary", "propose_variation", may_vary),
        Option(
            N_("不予确认变更"), "refuse_variation", "decide_variation", may_retract and not page.stands_aside
        ),
        Option(N_("暂停项目"), "suspend", "suspend", MACHINE.can(state, "suspend") and not page.stands_aside),
        Option(
            N_("提请更换承接单位"),
            "propose_replacement",
            "propose_replacement",
            MACHINE.can(state, "replace") and not is_ending,
        ),
        Option(
            N_("提请终止"),
            "propose_termination",
            "propose_termination",
            MACHINE.can(state, "terminate") and not is_ending,
        ),
        Option(N_("查看决算和违约金"), "account", "waive_penalty", state == "settling"),
        Option(
            N_("登记收回的预付款"),
            "record_reclaim",
            "record_reclaim",
            is_owed and "finance" in by.roles and advance_actions.may_record(by, project, now),
        ),
    ]
