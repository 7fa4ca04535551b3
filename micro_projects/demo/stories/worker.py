"""The worker's story: print a project's last form, bring it back signed, have it confirmed and open the folder."""

from __future__ import annotations

from flask import request, session, url_for
from sqlalchemy import select

from micro_projects.community.people import queries as people_queries
from micro_projects.demo.casting import LIANHUA
from micro_projects.demo.showcase_ideas import AWAITING_ACCOUNT
from micro_projects.demo.stories.step import Step
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.queries import find_code
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_

_TOTAL = 7
_CONFIRMERS = ("finance", "officer", "worker2")
_DOSSIER_SEEN = "demo_dossier_seen"
"""The session key that keeps the story finished: opening the dossier leaves no record."""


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
        url = url_for("reports.show_dossier", code=code)
        if request.path == url:
            session[_DOSSIER_SEEN] = True
        if not session.get(_DOSSIER_SEEN):
            return Step(6, _TOTAL, N_("决算已确认并公开，项目档案也已生成。"), url, N_("查看项目档案"))
        sentence = N_("申报表、会议纪要、公示、签字单据和照片已合成一份 PDF，可以交给街道。")
        pdf = N_("打开档案 PDF"), url_for("reports.export_dossier", code=code, scans=1)
        return Step(7, _TOTAL, sentence, url, "", [pdf])
    if account and account.entered_at:
        url = url_for("projects.papers", code=code)
        if person_id == _get_person_id(choose_login()):
            return Step(5, _TOTAL, N_("您现在是核对人。请对照照片核对决算，然后确认。"), url, N_("去核对"))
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


def is_out_for_signing(account: Paper | None) -> bool:
    return bool(account and not account.scans and find_code(account))


def find_account(project: Project | None) -> Paper | None:
    papers = list_papers(Paper.project_id == project.id, Paper.kind == "account") if project else []
    return next(iter(papers), None)


def _get_person_id(login: str) -> int | None:
    account = people_queries.account(LIANHUA.login(login))
    return account.person_id if account else None
