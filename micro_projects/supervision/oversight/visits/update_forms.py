"""The form for an update."""

from flask_babel import lazy_gettext as _l
from wtforms import DateField, RadioField, StringField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.community.files.forms import PhotoField
from micro_projects.execution.project.updates.rules import NO_STATUS, STATUS_CHOICES
from micro_projects.supervision.oversight.rules import STAGES
from micro_projects.supervision.oversight.visits.update_rules import LONGEST, Progress
from micro_projects.web.forms import Form, RealDayField, at_most, reject_personal_numbers, required


class UpdateForm(Form):
    text = StringField(
        _l("一句话说明"),
        [required(), at_most(LONGEST), reject_personal_numbers],
        description=_l("暂停的，请写明原因。例如：邻居担心挡光，正在协商。请勿写姓名和门牌号。"),
    )
    status = RadioField(
        _l("项目现在的情况"),
        [required()],
        choices=[SelectChoice(key, _l(label)) for key, label in STATUS_CHOICES.items()],
        default=NO_STATUS,
    )
    happened_on = RealDayField()
    resumes_on = DateField(_l("预计恢复日期"), [Optional()], description=_l("仅在暂停时填写。"))
    finishes_on = DateField(
        _l("预计完成日期"), [Optional()], description=_l("与合同约定的日期一并显示，不改变合同期限。")
    )
    photo = PhotoField(_l("照片"), description=_l("请避免拍到他人面部和门牌。"))
    shows = RadioField(
        _l("照片拍的是"),
        [required()],
        choices=[SelectChoice(key, _l(label)) for key, label in STAGES.items()],
    )

    def read_progress(self) -> Progress:
        status = "" if self.status.data == NO_STATUS else self.status.data
        return Progress(
            self.text.data, self.happened_on.data, status, self.resumes_on.data, self.finishes_on.data
        )
