"""The form that confirms a repair on site."""

from flask import url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import StringField

from micro_projects.community.files.forms import PhotoField
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.parties import supervisors
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.service_requests import fault_actions
from micro_projects.neighbourhood.service_requests.fault_queries import Fault, list_faults
from micro_projects.supervision.oversight.visits.actions import may_post_photo
from micro_projects.supervision.oversight.visits.update_rules import LONGEST
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.forms import Form, RealDayField, at_most, reject_personal_numbers, required

bp.add_app_template_global(list_faults, "list_project_faults")


class RepairCheckForm(Form):
    text = StringField(
        _l("一句话说明"),
        [required(), at_most(LONGEST), reject_personal_numbers],
        description=_l("例如：东侧长椅已换好木条，坐上去不晃。"),
    )
    happened_on = RealDayField(_l("查看日期"))
    photo = PhotoField(_l("照片"), description=_l("请避免拍到他人面部和门牌。"))


@bp.app_template_global()
def list_confirmable_faults(project: Project, faults: list[Fault]) -> list[Fault]:
    by = get_actor_or_none()
    awaited = [fault for fault in faults if by and fault.awaits_check and by.id not in fault.answerer_ids]
    return awaited if awaited and may_post_photo(by, project, supervisors(project)) else []


@bp.route("/projects/<code>/warranty/confirm/<int:number>", methods=["GET", "POST"])
@allow("inspection.post_photo")
def confirm_repair(code: str, number: int) -> ResponseReturnValue:
    project, by, fault_code = project_queries.project(code), get_actor(), f"{code}-M{number}"
    fault = fault_actions.require_checker(by, project, fault_code)
    form = RepairCheckForm()
    return handle_project_form(
        project,
        "inspection.post_photo",
        form,
        lambda at: fault_actions.confirm_repair(
            by, project, fault_code, form.text.data, at, day=form.happened_on.data, photo=form.photo.prepared
        ),
        title=_("确认已修复"),
        lede=fault.report.text,
        back=url_for("projects.warranty", code=code),
        label=_("下一步：预览将公开的内容"),
        files=True,
    )
