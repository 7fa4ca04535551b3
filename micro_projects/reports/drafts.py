"""First drafts of the annual report and the audit report. Figures are filled in; judgements are left to the author."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.kernel.actor import Actor
from micro_projects.reports import queries
from micro_projects.reports.draft_sections import FindingSections, YearSections
from micro_projects.reports.inspection_section import add_outside_inspections
from micro_projects.reports.scope import Scope
from micro_projects.reports.word_document import Draft
from micro_projects.supervision.audits import queries as audit_queries
from micro_projects.supervision.audits.flags.period import Period
from micro_projects.supervision.audits.models import Audit
from micro_projects.supervision.audits.population_queries import POPULATIONS
from micro_projects.supervision.audits.queue.leads import load_leads
from micro_projects.supervision.audits.rules import OUTCOMES
from micro_projects.web.formatting import day, get_place_name


def write_annual_report(scope: Scope, now: datetime) -> bytes:
    area = {"place": get_place_name(scope.place), "year": scope.year}
    years = [YearSections(scope, now, for_audit=False)]
    findings = FindingSections(queries.list_year_findings(scope), now)
    draft = _start_report(
        _("%(place)s%(year)d年民生微实事年度报告（草稿）", **area),
        _("现将%(place)s%(year)d年民生微实事工作情况报告如下。", **area),
        years,
        findings,
        now,
    )
    years[0].add_achievements(draft)
    years[0].add_chapter(draft)
    add_outside_inspections(draft, scope)
    findings.add_chapter(draft)
    draft.add_heading(_("经验和下一步工作"))
    draft.add_prompt(_("请填写主要做法、存在的不足和下一年度的安排。"))
    return _finish_report(draft, years)


def write_year_audit_report(scope: Scope, now: datetime, auditor: Actor | None = None) -> bytes:
    area = {"place": get_place_name(scope.place), "year": scope.year}
    years = [YearSections(scope, now)]
    findings = FindingSections(queries.list_year_findings(scope), now)
    draft = _start_report(
        _("%(place)s%(year)d年民生微实事审计报告（草稿）", **area),
        _("现将%(place)s%(year)d年民生微实事审计情况报告如下。", **area),
        years,
        findings,
        now,
    )
    draft.add_heading(_("本次审计范围"))
    draft.add_prompt(_("请填写审计依据、范围和方法。"))
    if auditor:
        year = Period(date(scope.year, 1, 1), date(scope.year, 12, 31))
        _add_leads(draft, auditor, scope.place.path, year, now)
    return _finish_audit_report(draft, years, findings)


def write_audit_report(
    audit: Audit, scopes: Sequence[Scope], now: datetime, auditor: Actor | None = None
) -> bytes:
    """Return a DOCX draft for a registered audit, with its samples, its findings and the years in `scopes`."""
    years = [YearSections(scope, now) for scope in scopes]
    findings = FindingSections(queries.list_audit_findings(audit.id), now)
    opening = _(
        "现将%(place)s%(since)s至%(until)s民生微实事审计（编号%(code)s）情况报告如下。",
        place=get_place_name(audit_queries.place_of(audit)),
        since=day(audit.since_on, weekday=False),
        until=day(audit.until_on, weekday=False),
        code=audit.code,
    )
    draft = _start_report(_("审计报告（草稿）：%(title)s", title=audit.title), opening, years, findings, now)
    draft.add_heading(_("本次审计范围"))
    draft.add_prompt(_("请填写审计依据、范围和方法。"))
    draft.add_text(_("本次审计重点关注：%(questions)s", questions=audit.questions))
    _add_samples(draft, audit)
    if auditor and scopes:
        _add_leads(draft, auditor, scopes[0].place.path, Period(audit.since_on, audit.until_on), now)
    return _finish_audit_report(draft, years, findings)


def _start_report(
    title: str, opening: str, years: Sequence[YearSections], findings: FindingSections, now: datetime
) -> Draft:
    draft = Draft(title, now)
    draft.add_prompt(_("主送单位名称"), "Salutation")
    draft.add_sentences(opening, _("数据截至%(at)s。", at=day(now, weekday=False)))
    draft.add_heading(_("总体情况"))
    for year in years:
        year.add_summary(draft)
    findings.add_summary(draft)
    return draft


def _add_samples(draft: Draft, audit: Audit) -> None:
    results = audit_queries.outcomes(audit_queries.papers(audit.id))
    outcomes = Counter((key[0], result) for key, result in results.items())
    rows = []
    for sample in audit_queries.samples(audit.id):
        counts = [outcomes[sample.number, result] for result in OUTCOMES]
        name = f"{sample.number}. {_(POPULATIONS[sample.what].name)}"
        rows.append([name, sample.population, sample.size, *counts, sample.size - sum(counts)])
    if rows:
        headings = [_("抽样对象"), _("总体数量"), _("样本数量"), *map(_, OUTCOMES.values()), _("尚未核查")]
        draft.add_table(headings, rows, caption=_("抽样结果"), figures=range(1, len(headings)))
    voter_samples = queries.list_voter_samples(audit)
    for voters in voter_samples:
        draft.add_text(
            _(
                "审计期间从%(code)s的%(population)d名投票人中抽查%(size)d人：%(yes)d人确认，%(no)d人否认。",
                **voters._asdict(),
            )
        )
    if not rows and not voter_samples:
        draft.add_text(_("本次审计未在系统中抽样。"))


def _add_leads(draft: Draft, auditor: Actor, path: str, period: Period, now: datetime) -> None:
    """Add the period's leads, each with the conclusion that the auditor may read; the examined ones first."""
    leads = sorted(load_leads(auditor, [path], period, now), key=lambda lead: not lead.entry.examined)
    rows = []
    for lead in leads:
        conclusion = _("尚未核查")
        if lead.entry.examined:
            note, name = lead.entry.notes[-1]
            said = _("已提出发现事项%(code)s。", code=note.note) if note.finding_id else note.note
            conclusion = f"{said}\n{name} {day(note.at, weekday=False)}"
        rows.append(["\n".join(lead.subjects) or "—", f"{_(lead.check.name)}\n{lead.sentence}", conclusion])
    examined = sum(lead.entry.examined for lead in leads)
    draft.add_heading(_("疑点核查情况"))
    draft.add_text(_("系统共提示疑点%(n)d条，其中已核查%(examined)d条。", n=len(leads), examined=examined))
    if rows:
        draft.add_prompt(_("疑点及核查结论不公开，对外提供本报告前请删去下表。"))
        draft.add_table([_("编号"), _("疑点"), _("核查结论")], rows, widths=(4, 7, 5))


def _finish_audit_report(draft: Draft, years: Sequence[YearSections], findings: FindingSections) -> bytes:
    for year in years:
        year.add_chapter(draft)
    findings.add_chapter(draft)
    draft.add_heading(_("审计评价和建议"))
    draft.add_prompt(_("请填写审计评价、处理意见和建议。"))
    return _finish_report(draft, years)


def _finish_report(draft: Draft, years: Sequence[YearSections]) -> bytes:
    appendices = {title: write for year in years for title, write in year.list_appendices()}
    draft.add_text(_("特此报告。"))
    draft.add_closing(list(appendices))
    for title, write in appendices.items():
        draft.start_appendix(title)
        write(draft)
    return draft.save()
