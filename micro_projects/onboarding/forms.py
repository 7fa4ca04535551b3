"""Forms for initial setup, later additions and holiday import."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import (
    HiddenField,
    IntegerField,
    PasswordField,
    StringField,
    SubmitField,
    TelField,
    TextAreaField,
)
from wtforms.validators import InputRequired, NumberRange, Optional

from micro_projects.web.forms import FileOrRows, Form, at_most, pasted_rows, required, to_half_width


class SetupCodeForm(Form):
    code = StringField(
        _l("初始化码"),
        [required(_l("请输入初始化码。")), at_most(30)],
        render_kw={"autocomplete": "off", "spellcheck": "false", "autocapitalize": "characters"},
    )
    submit = SubmitField(_l("继续"))


class WorkbookUploadForm(Form):
    """The workbook upload form. `token` refers to the previous upload, which is used until another file is chosen."""

    file = FileField(
        _l("表格文件"),
        [FileOrRows(_l("请选择表格文件。"))],
        render_kw={"accept": ".xlsx,.xls,.ods,.csv,.txt"},
    )
    pasted = pasted_rows()
    district = StringField(_l("区的名称"), [Optional(), at_most(40)], description=_l("例如：青禾区。"))
    term = StringField(
        _l("默认任期（用于未填任期的人员）"),
        [Optional(), at_most(40)],
        description=_l("例如：2027.1.1-2029.12.31。"),
        filters=[to_half_width],
    )
    token = HiddenField()
    submit = SubmitField(_l("预览将要建立的内容"))


class MinimalSetupForm(Form):
    district = StringField(_l("区"), [required(), at_most(40)])
    subdistrict = StringField(_l("街道"), [required(), at_most(40)])
    community = StringField(_l("社区"), [required(), at_most(40)])
    grids = TextAreaField(
        _l("网格"),
        [Optional(), at_most(4000)],
        description=_l("每行一个，例如：第1网格。"),
        render_kw={"rows": 4},
    )
    name = StringField(_l("管理员姓名"), [required(), at_most(40)])
    phone = TelField(_l("管理员手机号"), [required(), at_most(20)])
    submit = SubmitField(_l("预览将要建立的内容"))


class ConfirmSetupForm(Form):
    token = HiddenField()
    district = HiddenField()
    term = HiddenField()
    login = StringField(
        _l("账号"), [required(), at_most(80)], default="admin", render_kw={"autocomplete": "username"}
    )
    password = PasswordField(
        _l("密码（至少 12 个字符）"), [required(), at_most(256)], render_kw={"autocomplete": "new-password"}
    )
    submit = SubmitField(_l("建立"))


class ConfirmAdditionsForm(Form):
    token = HiddenField()
    term = HiddenField()
    submit = SubmitField(_l("添加"))


class Holidays(Form):
    year = IntegerField(_l("年份"), [InputRequired(_l("请填写年份。")), NumberRange(2020, 2199)])
    text = TextAreaField(
        _l("通知全文"),
        [required(), at_most(20_000)],
        description=_l("请从中国政府网复制《国务院办公厅关于部分节假日安排的通知》，粘贴至此处。"),
        render_kw={"rows": 12},
    )
    submit = SubmitField(_l("预览改动"))


class CalendarFile(Form):
    file = FileField(
        _l("表格文件"),
        [FileOrRows(_l("请选择表格文件。"))],
        description=_l(
            "支持 Excel、WPS 表格或 CSV，须包含日期、上班、来源三列。可只列出有变化的日期，其余日期保持不变。"
        ),
    )
    pasted = pasted_rows()
    submit = SubmitField(_l("校验文件（暂不导入）"))
