"""The notices E1 to E4 of a project on paper. They run from confirmation, and hold nothing back."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import NamedTuple

from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.notices.actions import post_notice, shut_gates
from micro_projects.disclosure.notices.voiding import mark_void
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.outcome_queries import list_published
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.pledges.queries import sum_available
from micro_projects.execution.papers import facts, queries
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.publishing import to_log_facts
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates.monthly_notice import MonthUpdates
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_SOURCES = {code: kind.notice for code, kind in rules.KINDS.items() if kind.notice}
_TEXTS = {
    "E1": N_("项目%(code)s“%(title)s”于%(day)s经比价选定承接单位，金额%(amount)s。"),
    "E3": N_("项目%(code)s“%(title)s”于%(day)s验收合格。"),
    "E4": N_("项目%(code)s“%(title)s”于%(day)s决算，决算金额%(amount)s。"),
}
_STOPPED = N_("项目%(code)s“%(title)s”已停止，未完成，于%(day)s决算，决算金额%(amount)s。")
_UNSUPERVISED = N_("%(notice)s验收单没有居民监督员签字。")
_MARKED = N_("%(notice)s发布时有%(count)d份单据不符合规则，详见项目页。")
_INCOMPLETE = N_("%(notice)s发布时尚有%(count)d项材料未登记，详见项目页。")
_PROGRESS = N_(
    "项目%(code)s“%(title)s”：按已登记的单据，截至%(day)s的进展为“%(stage)s”，已付%(paid)s。"
    "最近一次录入单据是在%(entered)s，此后的情况尚未登记。"
)
_PAID = N_(
    "项目%(code)s“%(title)s”：按已登记的单据，截至%(day)s已付%(paid)s。最近一次录入单据是在%(entered)s。"
)
_PAID_EARLIER = N_("%(notice)s已付金额中，有%(amount)s是以前月份支付、本期首次公开的。")


class Source(NamedTuple):
    """The paper behind a notice, and the sums that a later paper can show to have been incomplete."""

    paper: Paper
    sums: tuple[Money, ...] = ()
    days: tuple[date | None, ...] = ()


def load_sources(project: Project) -> dict[str, Source]:
    """Return the latest paper that calls for each kind of notice."""
    sources = {}
    for paper in queries.list_bare_papers(
        Paper.project_id == project.id, Paper.kind.in_(_SOURCES), facts.STANDS
    ):
        if paper.kind == "account" and paper.day:
            known = load_project_facts(project.id)
            then = rules.add_up(known, paper.day)
            sums = (then.contracted + then.changes, then.paid, then.retention, then.to_withhold)
            sources["E4"] = Source(paper, sums, tuple(_list_days(rules.add_up(known)).values()))
        elif paper.kind == "comparison" or paper.is_passed:
            sources[_SOURCES[paper.kind]] = Source(paper)
    return sources


def post_notices(
    by: Actor, project: Project, before: dict[str, Source], standing: Standing, now: datetime
) -> None:
    """Post the notices that the papers now call for, in place of any that they have made untrue."""
    _void_untrue_progress(project, now)
    sources = load_sources(project)
    is_due = {
        # An award notice is of use only before the deal is done, and unless one hung on the board.
        "E1": project.state == "procuring" and standing.days.keys() == {"comparison"},
        "E3": standing.accepted_on is not None,
        "E4": True,
    }
    for kind in _TEXTS:
        old, new = before.get(kind), sources.get(kind)
        if old == new:
            continue
        is_untrue = old is not None and (kind == "E4" or _is_withdrawn(old.paper))
        newest = log_queries.newest(project.id, kind) if is_untrue else None
        untrue = newest[0] if newest else None
        if untrue:
            shut_gates([untrue], [project.id])
            mark_void(untrue, [untrue.code], now)
        if new is None or not (is_due[kind] or untrue):
            continue
        paper = new.paper
        assert paper.day is not None
        words = {"code": project.code, "title": project.title, "day": to_date_argument(paper.day)}
        wording = _STOPPED if facts.to_fact(paper, with_lines=False).is_stopped else _TEXTS[kind]
        message = build_message(wording, **words, amount=paper.amount)
        post_notice(
            by,
            kind,
            project.subject,
            [project.ref],
            message if kind == "E1" else _add_marks(message, project, sources.get("E3")),
            now,
            facts=to_log_facts(
                {
                    "paper_number": paper.number,
                    **_list_facts(project, paper, standing),
                }
            ),
            supersedes=untrue,
            reason_code="fact" if untrue else None,
            simplified=project.simplified and kind != "E4",
        )


def _void_untrue_progress(project: Project, now: datetime) -> None:
    """Mark each progress notice that counted a payment whose paper has since been withdrawn or replaced."""
    fresh = queries.list_bare_papers(Paper.project_id == project.id, Paper.confirmed_at == now)
    if wrong_ids := [paper.corrects_id for paper in fresh if paper.corrects_id]:
        kept = {(paper.replaces_id, paper.day, paper.amount, paper.withheld) for paper in fresh}
        for paper in queries.list_bare_papers(Paper.id.in_(wrong_ids), Paper.kind.in_(rules.MOVING_MONEY)):
            if (paper.id, paper.day, paper.amount, paper.withheld) in kept:
                continue
            for notice in log_queries.of_subject(project.id):
                if notice.kind == "E2" and paper.confirmed_at and paper.confirmed_at <= notice.posted_at:
                    mark_void(notice, [notice.code], now)


def _add_marks(message: Sentence, project: Project, accepted: Source | None) -> Sentence:
    published = list_published([project.id])
    broken = {(row.paper_id, row.outcome.code) for row in published if row.outcome.is_breach}
    if accepted and (accepted.paper.id, "no_supervisor") in broken:
        message = build_message(_UNSUPERVISED, notice=message)
    if broken:
        message = build_message(_MARKED, notice=message, count=len(dict(broken)))
    missing = len(published) - len(broken)
    return build_message(_INCOMPLETE, notice=message, count=missing) if missing else message


def _is_withdrawn(paper: Paper) -> bool:
    return not queries.list_bare_papers(Paper.id == paper.id, facts.STANDS)


def _list_facts(project: Project, paper: Paper, standing: Standing) -> dict[str, object]:
    if paper.kind == "comparison":
        return {
            "contractor": {"credit_code": "", "name": mark_person_name(paper.party)},
            "fen": paper.amount.fen,
            "quotations": len(paper.lines),
            "reason": mark_user_text(paper.text),
        }
    assert paper.entered_at is not None
    entered_on = paper.entered_at.astimezone(ZONE).date()
    if paper.kind == "acceptance":
        days = {"accepted_on": paper.day, "entered_on": entered_on, "in_use_on": paper.in_use_on}
        return {**days, "maintainer": mark_user_text(paper.maintainer)}
    supplements = funds_queries.total(project.id, "supplement")
    return {
        **_list_days(standing),
        **_list_contract_sums(standing),
        "entered_on": entered_on,
        "is_stopped": standing.is_stopped or None,
        "owed": standing.owed - standing.to_withhold,
        "paid": standing.paid.fen,
        "penalty": paper.penalty,
        "remainder": max(sum_available(project.id, project.approved) - standing.cost, ZERO).fen,
        "retention": (standing.retention + standing.to_withhold).fen,
        "retention_to_withhold": standing.to_withhold,
        "supplements": supplements,
        "text": mark_user_text(paper.text),
    }


def _list_days(standing: Standing) -> dict[str, date | None]:
    """Only a delivery gives the day of completion. Failing that, the acceptance's day goes under its own name."""
    accepted_on = None if standing.delivered_on else standing.done_on
    return {"accepted_on": accepted_on, "done_on": standing.delivered_on}


def _list_contract_sums(standing: Standing) -> dict[str, object]:
    signed, changed = (
        standing.sum("signed"),
        standing.contracted + standing.changes,
    )
    if signed and signed != changed:
        return {"contracted_as_changed": changed.fen, "contracted_as_signed": signed}
    return {"contracted": signed}


def disclose_progress(by: Actor, project: Project, start: datetime, end: datetime, now: datetime) -> None:
    """Post E2 for the month from `start` to `end`. It says how recent the register is, and calls nobody late."""
    permit(by, "project.disclose_progress", project.place_id, project.path)
    known = load_project_facts(project.id)
    eve, last_day = (at.astimezone(ZONE).date() - timedelta(days=1) for at in (start, end))
    before, after = rules.add_up(known, eve), rules.add_up(known, last_day)
    confirmed = queries.list_bare_papers(Paper.project_id == project.id, Paper.confirmed_at.is_not(None))
    entered_on = max(filter(None, (paper.entered_at for paper in confirmed))).astimezone(ZONE).date()
    updates = MonthUpdates(project, start, end)
    message = build_message(
        _PAID if updates.is_told else _PROGRESS,
        code=project.code,
        title=project.title,
        day=to_date_argument(last_day),
        stage=build_message(STATES[after.stage]),
        paid=after.paid,
        entered=to_date_argument(entered_on),
    )
    if (unreported := before.paid - _sum_reported(project, known, confirmed, eve)) > ZERO:
        message = build_message(_PAID_EARLIER, notice=message, amount=unreported)
    values = {
        "as_of": now,
        "last_entered_on": entered_on,
        "month": f"{last_day:%Y-%m}",
        "paid": (after.paid + after.retention).fen,
        "paid_this_month": (after.paid - before.paid).fen,
        "paper_number": len(confirmed),
    }
    log_facts = to_log_facts(values) | updates.to_facts()
    post_notice(by, "E2", project.subject, [project.ref], updates.add_status(message), now, facts=log_facts)


def _sum_reported(
    project: Project, known: Sequence[ProjectFact], confirmed: Sequence[Paper], until: date
) -> Money:
    """Return what had been paid by `until`, as the register stood at the last monthly notice."""
    posted = [notice.posted_at for notice in log_queries.of_subject(project.id) if notice.kind == "E2"]
    last_at = max(posted, default=None)
    papers = [
        paper for paper in confirmed if last_at and paper.confirmed_at and paper.confirmed_at <= last_at
    ]
    withdrawn_ids = {paper.withdraws_id for paper in papers}
    stood = [
        facts.to_fact(paper, with_lines=False)
        for paper in papers
        if not paper.withdraws_id and paper.id not in withdrawn_ids
    ]
    return rules.count_facts([*stood, *(fact for fact in known if not fact.paper_id)], until).paid
