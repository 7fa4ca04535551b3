"""Keeping sessions' sign-in sheets private: they hold participants' names and often their phone numbers."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.project.form_handling import attach_project_file
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.forms import Form

SHEET = N_("签到表")
SHEET_IS_PRIVATE = Refusal(
    "sign_in_sheet_is_private",
    N_("此处的文件提交后将公开。签到表含有居民姓名，请勿在此上传。"),
    N_("请返回提交页，在第二步各场次的“签到表”栏上传。"),
    422,
)


def attach_sheets(project: Project, form: Form, now: datetime) -> None:
    """Attach the sheets uploaded in the form's sessions, if it has any, and note their ids in its rows."""
    for row in (entry.form for entry in getattr(form, "lines", ()) if "sign_in_sheet" in entry.form):
        row.sheet_file_id = attach_project_file(project, row.sign_in_sheet.prepared, SHEET, now, public=False)


def require_not_sheet(project: Project, description: str) -> None:
    """Raise `Refused` if a service's public evidence is described as a sign-in sheet."""
    require(project.paperwork != "service" or SHEET not in description, SHEET_IS_PRIVATE)
