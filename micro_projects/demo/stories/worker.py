"""The worker's story: take a project's last form from the printer to its dossier and the sub-district's table."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlsplit

from flask import request, session, url_for
from sqlalchemy import select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.demo import monthly_table
from micro_projects.demo.casting import LIANHUA
from micro_projects.demo.showcase_ideas import AWAITING_ACCOUNT
from micro_projects.demo.stories.step import Step
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.queries import find_code
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.reports.office_tables.models import OfficeTable
from micro_projects.reports.office_tables.queries import list_tables
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE

_TOTAL = 8
_CONFIRMERS = ("finance", "officer", "worker2")
_DOSSIER_SEEN, _TABLE_SEEN = "demo_dossier_seen", "demo_table_seen"
"""The session keys of the last steps: opening a page leaves no record."""


def find_project() -> Project | None:
    """Return the story's project, which a demo that straddles New Year lacks."""
    return db.session.scalar(select(Project).filter_by(title=AWAITING_ACCOUNT.title).order_by(Project.id))


def choose_login() -> str:
    """Return whose turn it is: the worker's, or that of a colleague who has not typed the waiting account."""
    account = find_account(find_project())
    if account and account.entered_at and not account.confirmed_at:
        typists = {typist.person_id for typist in account.typists}
        for login in _CONFIRMERS:
            if _get_person_id(login) not in typists:
                return login
    return "worker1"


def describe_step(person_id: int | None) -> Step:
    """Return the step that the project's final account has reached, for whoever is signed in."""
    project = find_project()
    if project is None:
        return Step(1, 0, N_("请从待办入手。"), url_for("front.desk"), N_("查看您的待办"))
    code, account = project.code, find_account(project)
    if account and account.confirmed_at:
        return _describe_results(project)
    if account and account.entered_at:
        url = url_for("projects.papers", code=code)
        if person_id == _get_person_id(choose_login()):
            sentence = N_("您现在是核对人。页首是按单据算出的余额。请对照照片核对决算，然后确认。")
            return Step(5, _TOTAL, sentence, url, N_("去核对"))
        switch = N_("换成核对人"), url_for("demo.enter_as", demo_role="worker")
        return Step(
            4, _TOTAL, N_("已提交。录入的人不能自己确认，须由另一人核对。"), url, "", simulation=switch
        )
    if account and account.scans:
        sentence = N_("照片已凭二维码归入草稿。请照纸上填写日期、勾选签字人，然后提交核对。")
        return Step(3, _TOTAL, sentence, url_for("projects.show_pile", place=LIANHUA.code), N_("去补填"))
    form_url = url_for("projects.prepare_form", code=code, kind="account")
    if is_out_for_signing(account):
        sentence = N_("Word 表单已填好，可以下载查看。演示中无需打印，由同事签字后拍照上传。")
        sign = N_("请同事签字并上传"), url_for("demo.simulate", work="sheet")
        label = "" if "ready" in request.args else N_("查看表单")
        return Step(2, _TOTAL, sentence, f"{form_url}?ready=1", label, simulation=sign)
    sentence = N_("垃圾桶站的雨棚已验收、付款，只差决算表。金额已经算好，请生成表单。")
    return Step(1, _TOTAL, sentence, form_url, N_("去生成决算表"))


def _describe_results(project: Project) -> Step:
    """Return the steps after the confirmation: the dossier, and then the sub-district's table."""
    dossier_url = url_for("reports.show_dossier", code=project.code)
    if not _has_seen(_DOSSIER_SEEN, dossier_url):
        owed = N_("看看社区还欠谁的钱"), url_for("projects.list_payables", place=LIANHUA.code)
        sentence = N_("决算已确认并公开，项目档案也已生成。")
        return Step(6, _TOTAL, sentence, dossier_url, N_("查看项目档案"), [owed])
    year = db.session.get_one(Cycle, project.cycle_id).year
    # Early in a month the page would choose the last one, which lacks the visitor's account.
    month = f"{now().astimezone(ZONE):%Y-%m}"
    filing: dict[str, Any] = {"place": LIANHUA.code, "year": year, "month": month}
    tables_url = url_for("reports.list_tables", **filing)
    if (table := find_table()) and _has_seen(_TABLE_SEEN, tables_url):
        sentence = N_("街道自己的 Excel 表已经填好，您刚办结的雨棚也在其中。下载即可上报。")
        filled = N_("下载填好的表"), url_for("reports.download_table", **filing, table_id=table.id)
        blank = N_("下载空表，试试自己上传"), url_for("demo.download_blank_table")
        return Step(8, _TOTAL, sentence, tables_url, "", [blank], result=filled)
    sentence = N_("申报表、会议纪要、公示、签字单据和照片已合成一份 PDF。街道每月还要一张 Excel 表。")
    pdf = N_("打开档案 PDF"), url_for("reports.export_dossier", code=project.code, scans=1)
    if table:
        return Step(7, _TOTAL, sentence, tables_url, N_("查看街道月报表"), [pdf])
    upload = N_("请街道上传空表"), url_for("demo.simulate", work="table")
    return Step(7, _TOTAL, sentence, tables_url, "", [pdf], upload)


def _has_seen(key: str, url: str) -> bool:
    """Return whether the visitor has opened a page, now or before."""
    if request.path == urlsplit(url).path:
        session[key] = True
    return key in session


def find_table() -> OfficeTable | None:
    tables = list_tables(place_queries.place(LIANHUA.code))
    return next((table for table in tables if table.name == monthly_table.NAME), None)


def is_out_for_signing(account: Paper | None) -> bool:
    return bool(account and not account.scans and find_code(account))


def find_account(project: Project | None) -> Paper | None:
    papers = list_papers(Paper.project_id == project.id, Paper.kind == "account") if project else []
    return next(iter(papers), None)


def _get_person_id(login: str) -> int | None:
    account = people_queries.account(LIANHUA.login(login))
    return account.person_id if account else None
