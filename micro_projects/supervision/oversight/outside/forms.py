"""Forms for outside inspections. Business rules are checked by the actions."""

from collections.abc import Sequence
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import DateField, RadioField, SelectField, SelectMultipleField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.files.forms import UploadField
from micro_projects.community.files.uploads import prepare
from micro_projects.execution.papers.forms import ScansField
from micro_projects.execution.project.models import Project
from micro_projects.supervision.oversight.outside import rules
from micro_projects.web.forms import (
    Form,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)
lazy from micro_projects.supervision.oversight.outside.actions import InspectionCopy


class InspectionForm(Form):
    office_name = StringField(
        _l("检查单位"),
        [required(), at_most(rules.LONGEST_NAME), reject_personal_numbers],
        description=_l("请按原件的落款填写单位名称，不写个人姓名。"),
    )
    happened_on = RealDayField(_l("检查日期"))
    projects = SelectMultipleField(
        _l("受检查的项目"),
        coerce=int,
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
        description=_l("检查的是全年工作的，无需勾选。"),
    )
    year = SelectField(_l("受检查的年度"), coerce=int, description=_l("勾选了项目的，以项目所属年度为准。"))
    result = RadioField(
        _l("检查结果"),
        [require_choice()],
        choices=[SelectChoice(key, _l(label)) for key, label in rules.RESULTS.items()],
    )
    text = TextAreaField(
        _l("检查意见"),
        [at_most(rules.LONGEST_TEXT), reject_personal_numbers],
        description=_l("请按原件写明发现的问题和整改要求，内容将公开。未发现问题的可不填。"),
    )
    deadline_on = DateField(
        _l("整改期限"), [Optional()], description=_l("整改通知写明期限的才填，已过期的也照填。")
    )
    scans = ScansField(_l("照片或扫描件"), limit=rules.MOST_SCANS)

    def __init__(
        self, *args: Any, years: Sequence[int], offered: Sequence[tuple[Project, int]], **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self.year.choices = [SelectChoice(year, str(year)) for year in years]
        self.projects.choices = [SelectChoice(row.id, f"{row.title} · {row.code}") for row, _year in offered]
        self.scans.prepares = prepare
        self.scans.render_kw = {"accept": UploadField.accepts}

    def read_copy(self) -> InspectionCopy:
        return InspectionCopy(
            office_name=self.office_name.data,
            happened_on=self.happened_on.data,
            result=self.result.data,
            text=self.text.data or "",
            deadline_on=self.deadline_on.data,
            year=self.year.data,
            project_ids=self.projects.data or (),
        )


class ReturnForm(Form):
    reason = StringField(_l("退回原因"), [required(), at_most(200)])


class VerdictForm(Form):
    outcome = RadioField(
        _l("检查单位的意见"),
        [require_choice()],
        choices=[
            SelectChoice("close", _l("已认可，或整改完成后未再提出要求")),
            SelectChoice("send_back", _l("要求继续整改")),
        ],
    )
    given_on = RealDayField(id="verdict-day")
    text = TextAreaField(
        _l("复查情况"),
        [at_most(rules.LONGEST_TEXT), reject_personal_numbers],
        description=_l("要求继续整改的，请写明要求。内容和您的姓名将公开。"),
    )
    deadline = DateField(_l("新的整改期限"), [Optional()], description=_l("要求继续整改并定了期限的才填。"))
