"""Forms for notices, objections and random draws. They validate format only."""

from __future__ import annotations

import unicodedata
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    HiddenField,
    RadioField,
    SelectChoice,
    SelectField,
    SelectMultipleField,
    StringField,
    SubmitField,
    TelField,
    TextAreaField,
)
from wtforms.validators import Optional, Regexp
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.files.forms import AltField, PhotoField
from micro_projects.web.forms import (
    Form,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)

LONGEST = 5000


class ObjectionForm(Form):
    about = SelectField(
        _l("异议事项"),
        [required(_l("请选择异议事项。"))],
        description=_l("如选择某一事项，仅该事项暂缓办理；如选择“办理程序”，公示中的全部事项均暂缓办理。"),
    )
    text = TextAreaField(
        _l("您的意见和理由"),
        [required(_l("请填写您的意见和理由。")), at_most(LONGEST)],
        description=_l("请写明问题和依据。您填写的内容仅办理人和正在审计的审计员可见，答复将全文公开。"),
    )
    affected = TextAreaField(
        _l("此事对您的影响"),
        [at_most(1000)],
        description=_l("如您不在本社区名册上，请简要说明；在册居民无需填写。"),
        render_kw={"rows": 3},
    )
    shielded = BooleanField(
        _l("不公开我的身份"),
        description=_l("您的身份仅办理人可以查看，每次查看均有记录。"),
    )
    submit = SubmitField(_l("提出异议"))


class ReadingCodeForm(Form):
    reading_code = StringField(
        _l("保密码"),
        [required(_l("请填写6位数字。")), Regexp(r"[0-9]{6}\Z", message=_l("请填写6位数字。"))],
        filters=[lambda typed: "".join(unicodedata.normalize("NFKC", typed or "").split())],
        description=_l("由您自己定的6位数字。家人不知道它，就看不到您的异议。"),
        render_kw={"inputmode": "numeric", "autocomplete": "off"},
    )


class SharedPhoneObjectionForm(ObjectionForm, ReadingCodeForm):
    shielded = BooleanField(
        _l("不公开我的身份"),
        default=True,
        description=_l("如取消勾选，公开页面将显示您的姓，家人可能看出是您提的。"),
    )


class AssistedObjectionForm(ObjectionForm):
    """The form a worker uses to enter an objection made in person, by phone or by letter."""

    resident = HiddenField()
    shielded = BooleanField(
        _l("不公开我的身份"), description=_l("提出人身份仅办理人可查看，每次查看均有记录。")
    )
    name = StringField(_l("提出人姓名"), [required(_l("请填写提出人的姓名。")), at_most(40)])
    phone = TelField(_l("提出人电话"), [at_most(20)], render_kw={"autocomplete": "off"})
    channel = RadioField(
        _l("提出方式"),
        [require_choice()],
        choices=[
            SelectChoice("counter", _l("当面提出")),
            SelectChoice("phone", _l("电话提出")),
            SelectChoice("letter", _l("写信提出")),
        ],
    )
    box_on = DateField(
        _l("交信日期"),
        [Optional()],
        description=_l("仅在登记来信时填写，以邮戳或收信记录为准，日期须在公示期内。"),
    )
    submit = SubmitField(_l("登记异议"))

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the form, not requiring a name when the objector is a resident on the roll."""
        if self.resident.data:
            self.name.validators = ()
        return super().validate(extra_validators)


class DecisionForm(Form):
    outcome = RadioField(_l("认定结果"), [require_choice(_l("请选择认定结果。"))])
    answer = TextAreaField(
        _l("答复"),
        [required(_l("请填写答复。")), at_most(LONGEST), reject_personal_numbers],
        description=_l("请写明事实、依据和理由。答复将全文公开，请勿写入提出人的姓名、电话和住址。"),
    )
    given_on = RealDayField(
        _l("答复日期"), description=_l("此前已书面或当面答复的，请改为实际日期。申请复核的期限仍从今天起算。")
    )
    submit = SubmitField(_l("公开答复"))


class Appeal(Form):
    text = TextAreaField(
        _l("不同意答复的理由"),
        [required(_l("请填写不同意的理由。")), at_most(LONGEST)],
        render_kw={"rows": 4},
    )
    submit = SubmitField(_l("申请复核"))


class ReportPosted(Form):
    board = StringField(
        _l("张贴地点"),
        [required(_l("请填写张贴地点。")), at_most(80)],
        description=_l("可选择以往的张贴地点，也可自行填写。"),
        render_kw={"list": "boards", "autocomplete": "off"},
    )
    posted_on = RealDayField(_l("张贴日期"))
    together = SelectMultipleField(
        _l("同时张贴的公示"),
        choices=[],
        description=_l("勾选张贴在同一处的公示，可一并登记。"),
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
    )
    photo = PhotoField(_l("张贴后的照片"))
    photo_alt = AltField(of="photo")
    submit = SubmitField(_l("登记已张贴并公开"))


class LetterBoxForm(Form):
    checked_on = RealDayField(_l("核对日期"))


class DamageReportForm(Form):
    sheet = RadioField(_l("张贴位置"), [require_choice(_l("请选择张贴位置。"))])
    what = RadioField(_l("问题类型"), [require_choice(_l("请选择公示是缺失还是字迹不清。"))])
    submit = SubmitField(_l("向社区工作者反映"))


class EnterNumber(Form):
    number = StringField(
        _l("公开号码"),
        [required(_l("请填写公开号码。")), at_most(64)],
        description=_l("请按约定来源逐位录入，包括开头的 0。"),
        render_kw={"inputmode": "numeric", "autocomplete": "off"},
        filters=[to_half_width],
    )
    submit = SubmitField(_l("录入号码"))
