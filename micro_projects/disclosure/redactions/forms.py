"""Forms for redactions. They validate format only."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import RadioField, SelectChoice, SelectMultipleField, StringField, SubmitField, TextAreaField
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.web.forms import Form, at_most, reject_personal_numbers, require_choice, required


class RequestRedaction(Form):
    parts = SelectMultipleField(
        _l("要遮盖的部分"),
        [require_choice(_l("请至少勾选一个部分。"))],
        description=_l("请仅勾选必须遮盖的部分，其余部分照常公开，仍可核对。"),
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
    )
    ground = RadioField(
        _l("理由"),
        [require_choice(_l("请选择理由。"))],
        choices=[
            SelectChoice("personal", _l("含有个人信息，且当事人要求移除或依法不应公开")),
            SelectChoice("statute", _l("内容违反具体的法律规定")),
            SelectChoice("court", _l("人民法院裁判要求遮盖")),
        ],
        description=_l("遮盖仅限这三种理由；如内容有误，请办理更正。"),
    )
    reference = StringField(
        _l("依据的法律条款或裁判文书"),
        [required(_l("请写明法律名称和条款，或裁判文书的文号。")), at_most(120), reject_personal_numbers],
        description=_l(
            "例如：《中华人民共和国个人信息保护法》第四十七条。此栏将公开，请勿填写姓名和被遮盖的内容。"
        ),
    )
    submit = SubmitField(_l("申请遮盖，交另一部门确认"))


class AppealRedaction(Form):
    text = TextAreaField(
        _l("应当公开的理由"),
        [required(_l("请简要填写应当公开的理由。")), at_most(2000)],
        description=_l("此内容仅裁决人可见。"),
        render_kw={"rows": 4},
    )
    submit = SubmitField(_l("提出申诉"))


class DecideRedaction(Form):
    upheld = RadioField(
        _l("裁决"),
        [require_choice(_l("请选择裁决结果。"))],
        choices=[
            SelectChoice("yes", _l("申诉成立，恢复公开")),
            SelectChoice("no", _l("申诉不成立，维持遮盖")),
        ],
    )
    submit = SubmitField(_l("公开裁决结果"))
