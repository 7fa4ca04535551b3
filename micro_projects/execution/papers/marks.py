"""The marks of confirmed papers, and what the rules need next so that there is none."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date, datetime, timedelta
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import Select, case, literal, select, union_all
from sqlalchemy.orm import selectinload

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import matching
from micro_projects.community.people.matching import fold_name
from micro_projects.community.places import calendar_rules
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.execution import hookspecs
from micro_projects.execution.contractors.conflict_queries import bidders
from micro_projects.execution.contractors.models import Contractor, Suspension
from micro_projects.execution.contractors.tie_rules import Overseer, ties
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.money.funds.queries import sum_overspent, total
from micro_projects.execution.papers import facts, mark_rules, rules
from micro_projects.execution.papers.disputes import list_upheld
from micro_projects.execution.papers.mark_rules import MARKS as MARKS
from micro_projects.execution.papers.mark_rules import Contents, Period, Setting
from micro_projects.execution.papers.models import Paper, PaperLine
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.papers.repeats import find_repeats
from micro_projects.execution.papers.rules import ProjectFact, Standing
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import open_variation
from micro_projects.execution.project.rules import method
from micro_projects.execution.project.size_rules import may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web import context, formatting
from micro_projects.web.formatting import ZONE


def load_marks(project_ids: Collection[int], repeated: Collection[int] | None = None) -> dict[int, list[str]]:
    """Return the codes of each marked paper's marks, by paper id, in a fixed number of queries.

    A caller that has the result of `find_repeats` passes it as `repeated`.
    """
    query = select(Paper).where(Paper.project_id.in_(project_ids), facts.STANDS)
    papers = db.session.scalars(query.options(selectinload(Paper.signers), selectinload(Paper.lines))).all()
    if not papers:
        return {}
    ids = list({paper.project_id for paper in papers})
    settings, known = _load_settings(ids), facts.load_facts(ids)
    contents = _load_contents(papers, settings, find_repeats(ids) if repeated is None else repeated)
    marks: dict[int, list[str]] = {}
    for project_id, setting in settings.items():
        marks |= mark_rules.compute_marks(known[project_id], contents, setting)
    return marks


def foresee_marks(project: Project, waiting: Sequence[Paper]) -> tuple[dict[int, list[str]], Standing, Money]:
    """Return the marks and standing if these papers were confirmed too, and the money approved so far.

    Only booking knows whether a reserve covers an excess, so `over_money` here means beyond that money.
    """
    withdrawn = {paper.withdraws_id for paper in waiting} - {None}
    added = [paper for paper in waiting if not paper.withdraws_id]
    kept = list_papers(Paper.project_id == project.id, facts.STANDS, Paper.id.not_in(withdrawn))
    known = [fact for fact in facts.load_facts([project.id])[project.id] if fact.paper_id not in withdrawn]
    known += map(facts.to_fact, added)
    settings, standing = _load_settings([project.id]), rules.add_up(known)
    money = project.approved + total(project.id, "supplement")
    settings[project.id].overspent = max(standing.cost - money, ZERO)
    contents = _load_contents([*kept, *added], settings, find_repeats([project.id]))
    return mark_rules.compute_marks(known, contents, settings[project.id]), standing, money


def _load_contents(
    papers: Sequence[Paper], settings: dict[int, Setting], repeated: Collection[int]
) -> dict[int, Contents]:
    supervisors = set(hookspecs.list_past_supervisors(list(settings)))
    found = defaultdict(set, {paper_id: {"repeated"} for paper_id in repeated})
    for paper_id, code in _find_in_other_records(papers, settings):
        found[paper_id].add(code)
    return {
        paper.id: Contents(
            signers=len({signer.person_id or fold_name(signer.name) for signer in paper.signers}),
            has_only_outsiders=bool(paper.signers) and not any(one.person_id for one in paper.signers),
            receipts=Money.sum(line.share or line.amount for line in paper.lines) if paper.lines else None,
            has_supervisor=any((paper.project_id, one.person_id) in supervisors for one in paper.signers),
            bidders=len({fold_name(paper.party), *(fold_name(line.name) for line in paper.lines)}),
            is_dearer=not paper.text.strip() and any(_is_cheaper_rival(line, paper) for line in paper.lines),
            found=frozenset(found[paper.id]),
        )
        for paper in papers
    }


def _is_cheaper_rival(line: PaperLine, paper: Paper) -> bool:
    return line.amount < paper.amount and fold_name(line.name) != fold_name(paper.party)


def _find_in_other_records(
    papers: Sequence[Paper], settings: dict[int, Setting]
) -> Iterator[tuple[int, str]]:
    """Yield (paper id, code) for each mark that a project's facts alone cannot show."""
    yield from ((paper_id, "disputed") for paper_id in list_upheld(list(settings)))
    if deals := [paper for paper in papers if paper.kind in ("comparison", "contract")]:
        yield from ((paper.id, "tied_supplier") for paper in _list_tied(deals))
        yield from ((paper.id, "suspended_supplier") for paper in _list_suspended(deals))
    if notices := [paper for paper in papers if paper.kind == "award_notice"]:
        calendar = place_queries.calendar()
        for paper in notices:
            assert paper.day is not None
            days = settings[paper.project_id].ruleset.notice_days["E1"]
            eve = midnight(paper.day - timedelta(days=1), ZONE)
            if _to_day(calendar_rules.add_working_days(eve, days, calendar) - timedelta(days=1)) > (
                paper.until or paper.day
            ):
                yield paper.id, "short_notice"


def _list_suspended(deals: Sequence[Paper]) -> list[Paper]:
    query = select(Suspension.contractor_id, Suspension.begins_at, Suspension.ends_at).where(
        Suspension.contractor_id.in_({paper.contractor_id for paper in deals}), Suspension.state == "imposed"
    )
    terms: dict[int | None, list[Period]] = defaultdict(list)
    for contractor_id, begins_at, ends_at in db.session.execute(query):
        assert begins_at is not None
        terms[contractor_id].append(_to_period(begins_at, ends_at))
    return [
        paper
        for paper in deals
        if any(since < (paper.day or since) < until for since, until in terms[paper.contractor_id])
    ]


def _list_tied(deals: Sequence[Paper]) -> list[Paper]:
    """Return the deals with a business that a member has declared, or that a signer or typist is linked to."""
    query = (
        select(SubjectRow.id, Interest)
        .join(Interest, Interest.place_id == SubjectRow.place_id)
        .where(SubjectRow.id.in_({paper.project_id for paper in deals}), Interest.organisation != "")
    )
    declared = defaultdict(list)
    for project_id, interest in db.session.execute(query):
        declared[project_id, fold_name(interest.organisation)].append(interest)
    people = {
        paper.id: {paper.entered_by, *(signer.person_id for signer in paper.signers)} for paper in deals
    }
    firm_ids = {paper.contractor_id for paper in deals} - {None}
    linked: set[tuple[int | None, int | None]] = set()
    if firms := db.session.scalars(select(Contractor).where(Contractor.id.in_(firm_ids))).all():
        hashes = matching.marks_of(set(filter(None, set().union(*people.values()))))
        overseers = [Overseer(person_id, "", found) for person_id, found in hashes.items()]
        since = min(filter(None, (paper.confirmed_at or paper.entered_at for paper in deals)))
        linked = {(tie.firm, tie.person) for tie in ties(bidders(firms, since), overseers)}
    return [
        paper
        for paper in deals
        if any((paper.contractor_id, person_id) in linked for person_id in people[paper.id])
        or any(
            interest.since_on <= (paper.day or date.min) < (interest.until_on or date.max)
            for interest in declared[paper.project_id, fold_name(paper.party)]
        )
    ]


def _to_day(at: datetime) -> date:
    return at.astimezone(ZONE).date()


def _to_period(since: datetime, until: datetime | None) -> Period:
    return Period(_to_day(since), _to_day(until) if until else date.max)


def is_small_project(project: Project, ruleset: Ruleset) -> bool:
    """Return whether staff may buy or run it themselves, without comparison, notice or contract."""
    amount = project.procedure_amount
    return amount <= mark_rules.PETTY or may_purchase(project.paperwork, amount, ruleset)


def _load_settings(project_ids: Sequence[int]) -> dict[int, Setting]:
    query = (
        select(Project, Cycle.pack_json)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Project.id.in_(project_ids))
    )
    settings = {}
    for project, frozen_rules in db.session.execute(query):
        ruleset = Ruleset.thawed(frozen_rules.encode())
        is_small = is_small_project(project, ruleset)
        is_single = is_small or method(project.procedure_amount, ruleset.quotations_from) == "single"
        settings[project.id] = Setting(
            ruleset.for_procedure(project.simplified),
            project.approved,
            _to_day(project.born_at),
            quotations=1 if is_single else ruleset.quotations,
            is_small=is_small,
            is_urgent=project.urgent_start,
            is_imported=project.is_imported,
            is_terminated=project.state == "terminated",
        )
    others = (part for parts in hookspecs.select_project_periods.emit(project_ids) for part in parts)
    for project_id, what, since, until in db.session.execute(
        union_all(*_select_periods(project_ids), *others)
    ):
        if what == "vote":
            settings[project_id].votes.append(_to_day(since))
        else:
            settings[project_id].periods.setdefault(what, []).append(_to_period(since, until))
    for project_id, overspent in sum_overspent(project_ids).items():
        settings[project_id].overspent = overspent
    return settings


def _select_periods(project_ids: Sequence[int]) -> list[Select[*tuple[Any, ...]]]:
    """Select (project id, what, since, until) for the notices, objections, freezes and votes of the projects."""
    is_about = NoticeSubject.subject_id.in_((Project.id, Project.proposal_id))
    what = case((Notice.kind == "E1", "award_notice"), else_="hold")
    closed_at = case((Objection.state.not_in(OPEN_STATES), Objection.state_since))
    notices, objections = (
        select(Project.id, *columns)
        .join_from(Project, NoticeSubject, is_about)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(
            Project.id.in_(project_ids),
            (Notice.kind == "E1") | (Project.urgent_start & (Notice.kind == "E8")),
        )
        for columns in (
            (what, Notice.posted_at, Notice.ends_at),
            (literal("objection"), Objection.received_at, closed_at),
        )
    )
    thawed_at = case((MoneyFreeze.state == "thawed", MoneyFreeze.state_since))
    return [
        notices,
        objections.join(Objection, Objection.notice_id == Notice.id),
        select(SubjectRow.id, literal("hold"), MoneyFreeze.confirmed_at, thawed_at)
        .join(MoneyFreeze, MoneyFreeze.owner_id.in_((SubjectRow.id, SubjectRow.cycle_id)))
        .where(SubjectRow.id.in_(project_ids), MoneyFreeze.state.not_in(("asked", "declined"))),
        select(AgendaItem.subject_id, literal("vote"), CouncilSession.starts_at, CouncilSession.ended_at)
        .join_from(AgendaItem, CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.subject_id.in_(project_ids), AgendaItem.purpose == "project.vary")
        .where(Motion.kind == "main", Motion.state.in_(("carried", "granted"))),
    ]


def advise(project: Project) -> list[str]:
    """Return what the rules need before the project's next papers are signed."""
    setting, known = _load_settings([project.id])[project.id], facts.load_facts([project.id])[project.id]
    standing, today = rules.add_up(known), _to_day(context.now())
    advice = []
    if variation := open_variation(project.id):
        advice.append(_("第%(number)d号变更正在办理，进展见项目页。", number=variation.number))
    elif setting.overspent and project.state != "terminated":
        advice.append(
            _(
                "超支%(amount)s。单据无误的，请社区工作者或街道点击“提请议事会表决变更”，申请追加资金。",
                amount=formatting.money(setting.overspent),
            )
        )
    if sum(not deal.has_ended for deal in standing.deals) > 1 and standing.paid < standing.contracted:
        advice.append(_("现有多份合同同时计入。其中有中途退出或被更换的，请录入“合同提前终止”。"))
    if standing.final is not None and not (standing.done_on or standing.is_stopped):
        advice.append(_("项目做完了的，请补录完工或验收单据；已停止的，请更正决算表并勾选“未完成”。"))
    if standing.final is None and project.state != "terminated":
        advice += [*_advise_award(known, standing, setting, today), *_advise_work(standing, setting)]
    if standing.retention and (ends_on := mark_rules.find_warranty_end(standing)):
        if ends_on == date.max:
            advice.append(_("质保金须在验收合格、质保期满后退还。"))
        elif today < ends_on:
            advice.append(_("质保金自%(day)s起才能退还。", day=formatting.day(ends_on)))
    if standing.retention and any(until > today for _since, until in setting.periods.get("defect", ())):
        advice.append(_("尚有问题未整改，请暂缓退还质保金。"))
    if any(until > today for _since, until in setting.periods.get("hold", ())):
        advice.append(_("付款现已暂停（公示未满、监督员叫停或资金冻结），解除前请勿付款。"))
    if standing.final is None or standing.retention or standing.paid < standing.cost:
        advice.append(_("每张付款凭证、报销单须有三人签字。"))
    return advice


def _advise_award(
    known: Sequence[ProjectFact], standing: Standing, setting: Setting, today: date
) -> Iterator[str]:
    has_contract = "contract" in standing.days
    if setting.is_small:
        if not standing.days:
            yield _("本项目金额较小，可以直接购买或自办，无需比价、中选公示和合同。")
        return
    if standing.days.keys() & {*rules.SPENDING, "comparison", "contract"} == {"reimbursement"}:
        return
    if not has_contract and "comparison" not in standing.days:
        if setting.quotations > 1:
            yield _("先取得至少%(count)d家互不关联的报价；未选最低价的，写明理由。", count=setting.quotations)
        yield _("选定承接单位后，请先录入比价记录（只有一家报价也要录入），确认后本站即发布中选公示。")
    if has_contract and not setting.is_urgent:
        return
    step = _("付款") if setting.is_urgent else _("签订合同")
    ends_on = mark_rules.find_notice_end(known, setting, today)
    if ends_on is None:
        days = setting.ruleset.notice_days["E1"]
        yield _("中选结果须在本站或公告栏公示%(days)d个工作日，期满后才能%(step)s。", days=days, step=step)
    elif today < ends_on:
        yield _("中选公示尚未期满，%(day)s起才能%(step)s。", day=formatting.day(ends_on), step=step)
    if any(until > today for _since, until in setting.periods.get("objection", ())):
        yield _("尚有异议未办结，办结后才能%(step)s。", step=step)
    if not has_contract:
        yield _("付款前须签订合同。")


def _advise_work(standing: Standing, setting: Setting) -> Iterator[str]:
    if standing.accepted_on:
        yield _("决算总额应等于合同金额加变更、减违约金，或等于实际支出（含质保金）。")
        return
    if "delivery" not in standing.days:
        advance = formatting.money(mark_rules.compute_advance(standing, setting))
        yield _("完工、到货或活动举办之前，累计最多付款%(amount)s。", amount=advance)
    if standing.contracted:
        limit = formatting.money(setting.ruleset.share(setting.ruleset.variation, standing.contracted))
        yield _(
            "改变项目内容，或增减金额累计超过%(amount)s的，须先经议事会表决：请点击“提请议事会表决变更”。",
            amount=limit,
        )
    if setting.needs_acceptance:
        yield _("决算前须验收合格，验收单须有居民监督员签字；只有完工或送货单的，决算表将被标注。")
    else:
        yield _("本项目有完工或送货单即可决算；如另有验收单，须有居民监督员签字。")
