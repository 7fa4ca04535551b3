"""Forms for paper ballots. Stub numbers and serials are taken as text and validated by the rules."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import (
    HiddenField,
    IntegerField,
    SelectChoice,
    SelectField,
    StringField,
    SubmitField,
    TextAreaField,
)

from micro_projects.voting.paper.rules import PURPOSES
from micro_projects.web.forms import FileOrRows, Form, at_most, pasted_rows, require_choice, required


class OrderForm(Form):
    sheets = IntegerField(_l("打印张数"), [required(_l("请填写张数。"))])
    submit = SubmitField(_l("生成选票"))


class StackForm(Form):
    first = StringField(_l("起始存根号"), [required()], description=_l("请按存根上的数字输入，例如 0001-3。"))
    last = StringField(_l("结束存根号"), [required()])
    purpose = SelectField(
        _l("用途"), choices=[SelectChoice(code, _l(label)) for code, label in PURPOSES.items()]
    )
    to = SelectField(
        _l("领用人"), coerce=int, description=_l("领用人负责保管选票，直至每张选票的去向均已登记。")
    )
    submit = SubmitField(_l("登记发出"))


class ReturnSheetsForm(Form):
    first_back = StringField(_l("退回选票的起始存根号"), [required()])
    last_back = StringField(_l("退回选票的结束存根号"), [required()])
    submit = SubmitField(_l("登记退回"))


class SpoiledForm(Form):
    """A spoiled sheet: its stub and, optionally, its serial."""

    stub = StringField(_l("写坏选票的存根号"), [required()])
    serial = StringField(_l("该选票的票号"), description=_l("填写票号后，该选票即使混入票箱也无法录入。"))
    submit = SubmitField(_l("登记为写坏并更换选票"))


class FindForm(Form):
    who = StringField(
        _l("姓名、证件号码、手机号或户号"),
        [required(), at_most(40)],
        description=_l("请当面核对证件后输入。"),
    )
    find = SubmitField(_l("搜索"))


class HandInForm(Form):
    """The stub of a handed-in ballot, and a token that detects repeated submissions."""

    stub = StringField(_l("存根号"), [required()], description=_l("剪下存根后输入号码，或用扫码枪扫描。"))
    press = HiddenField()
    submit = SubmitField(_l("登记交票"))


class EntryForm(Form):
    serial = StringField(_l("票号"), [at_most(40)])
    marks = StringField(_l("所选项目号码"), [at_most(2000)])
    submit = SubmitField(_l("下一张"))


class SettleForm(Form):
    marks = StringField(_l("该选票所选项目号码"), [required(), at_most(2000)])
    submit = SubmitField(_l("裁定"))


class FinishForm(Form):
    """The hand count of the ballot box, and the reason if entry was late."""

    in_box = IntegerField(
        _l("票箱内选票张数"),
        [require_choice(_l("请填写张数。"))],
        description=_l("请重新清点并按实际张数填写，不得照抄录入张数。"),
    )
    because = TextAreaField(
        _l("未按时完成录入的原因"),
        [at_most(1000)],
        description=_l("如已超过录入时限，须写明原因。说明将公开，请勿填写个人信息。"),
    )
    submit = SubmitField(_l("确认全部录入完毕"))


class UploadForm(Form):
    file = FileField(_l("表格文件（CSV 或 XLSX）"), [FileOrRows(_l("请选择表格文件。"))])
    pasted = pasted_rows()
    submit = SubmitField(_l("核对文件"))


class ConfirmForm(Form):
    token = HiddenField()
    submit = SubmitField(_l("录入这些选票"))
