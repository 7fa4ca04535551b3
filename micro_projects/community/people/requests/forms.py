"""Forms for self-service requests. Input is parsed with the same cell types as imports."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import PasswordField, RadioField, SelectField, StringField, SubmitField

from micro_projects.tables import cell_types
from micro_projects.web.forms import Form, RowsField, at_most, required, to_half_width
from micro_projects.web.import_feedback import CellValidator

_NO_AUTOCOMPLETE = {"autocomplete": "off", "spellcheck": "false"}
_TEL = {"autocomplete": "tel", "inputmode": "tel"}


class IdentityForm(Form):
    name = StringField(
        _l("姓名"),
        [required(), at_most(40), CellValidator(cell_types.NAME)],
        render_kw={"autocomplete": "name"},
    )
    national_id = StringField(
        _l("身份证号码"),
        [required(), at_most(40), CellValidator(cell_types.IDENTITY)],
        render_kw=_NO_AUTOCOMPLETE,
    )
    phone = StringField(
        _l("手机号"), [required(), at_most(40), CellValidator(cell_types.PHONE)], render_kw=_TEL
    )
    submit = SubmitField(_l("下一步"))


class AddressForm(Form):
    place = SelectField(_l("所在社区"), [required(_l("请选择社区。"))], choices=[])
    household = StringField(
        _l("楼栋和房号"),
        [required(), at_most(30), CellValidator(cell_types.HOUSEHOLD)],
        render_kw={"autocomplete": "street-address"},
    )
    submit = SubmitField(_l("提交社区核对"))


class NewPhone(Form):
    phone = StringField(
        _l("新手机号"), [required(), at_most(40), CellValidator(cell_types.PHONE)], render_kw=_TEL
    )
    national_id = StringField(
        _l("身份证号码"),
        [required(), at_most(40), CellValidator(cell_types.IDENTITY)],
        render_kw=_NO_AUTOCOMPLETE,
    )
    submit = SubmitField(_l("更改手机号"))


class NewPhoneByPassword(Form):
    """Form for changing the phone number of a resident who has no ID number."""

    phone = NewPhone.phone
    password = PasswordField(
        _l("密码"), [required(), at_most(256)], render_kw={"autocomplete": "current-password"}
    )
    submit = SubmitField(_l("更改手机号"))


class PhoneCode(Form):
    code = StringField(
        _l("6 位短信验证码"),
        [required(), at_most(20)],
        filters=[to_half_width],
        render_kw={"autocomplete": "one-time-code", "inputmode": "numeric"},
    )
    submit = SubmitField(_l("更改手机号"))


class NewName(Form):
    name = StringField(
        _l("正确的姓名"),
        [required(), at_most(40), CellValidator(cell_types.NAME)],
        render_kw=_NO_AUTOCOMPLETE,
    )
    submit = SubmitField(_l("提交社区核对"))


class NewHousehold(Form):
    household = StringField(
        _l("现住楼栋和房号"),
        [required(), at_most(30), CellValidator(cell_types.HOUSEHOLD)],
        render_kw=_NO_AUTOCOMPLETE,
    )
    submit = SubmitField(_l("提交社区核对"))


class RelativeForm(Form):
    """Form for the name of somebody who lives in the signed-in resident's flat."""

    name = StringField(_l("家人的姓名"), [required(), at_most(40), CellValidator(cell_types.NAME)])


class PastedChat(Form):
    """Form for one check number, or a chat in which applicants posted theirs."""

    lines = RowsField(
        _l("核对号或群接龙"),
        [required(), at_most(100_000)],
        description=_l("输入一个核对号，或粘贴整段接龙。下一步将逐人显示核对结果。"),
        render_kw={"rows": 4},
    )


class ConfirmApplicant(Form):
    person = RadioField(_l("申请人是谁"), [required(_l("请选择一项。"))], choices=[])
    number = StringField(
        _l("六位核对号"),
        [required(), at_most(20)],
        description=_l("请当面或私信向本人询问，不得使用他人转告的号码。"),
        filters=[to_half_width],
        render_kw={"autocomplete": "off", "inputmode": "numeric"},
    )


class RefuseRequest(Form):
    reason = StringField(_l("不予办理的原因（本人可见）"), [required(), at_most(200)])
    submit = SubmitField(_l("不予办理"))
