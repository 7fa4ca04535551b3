"""What is typed only for a printed form, and the form on which an office uploads its template."""

import json
from collections.abc import Collection

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField, FileRequired
from wtforms import DateField, IntegerField, StringField
from wtforms.validators import NumberRange, Optional

from micro_projects.web.forms import Form, at_most


class ApplicationForm(Form):
    """What a form says beyond its paper. It is printed and offered again for the next form, but never published."""

    phone = StringField(_l("联系电话"), [at_most(30)])
    beneficiaries = StringField(_l("受益人群"), [at_most(80)])
    schedule = StringField(_l("实施时间"), [at_most(80)])
    breakdown = StringField(
        _l("经费明细"),
        [at_most(1000)],
        description=_l("品名、数量和单价，如“长椅4张，每张1,900元”。价格有变的请修改。"),
    )

    def keep(self, names: Collection[str]) -> None:
        for name in self.data.keys() - {*names, "csrf_token"}:
            del self[name]

    def dump(self) -> str:
        return json.dumps(
            {name: text for name, text in self.data.items() if name != "csrf_token"}, default=str
        )


class ParticularsForm(ApplicationForm):
    """The same for any form of a project, as a part of its entry form."""

    class Meta(Form.Meta):
        csrf = False

    delivered_on = DateField(_l("实际完成或举办的日期"), [Optional()])
    attendance = IntegerField(_l("参加人数"), [Optional(), NumberRange(1, 100_000)])
    delivered = StringField(_l("完成情况"), [at_most(120)])


class TemplateForm(Form):
    file = FileField(
        _l("Word 模板"),
        [FileRequired(_l("请选择 Word 文件。"))],
        description=_l(
            "Word 或 WPS 保存的 .docx 文件，不超过 2 MB。链接和批注会被去除，页码以外的域变为普通文字。"
        ),
        render_kw={"accept": ".docx"},
    )
