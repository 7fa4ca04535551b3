"""Forms for sign-in, accounts, roles and the roll."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import (
    BooleanField,
    DateField,
    HiddenField,
    PasswordField,
    SelectField,
    StringField,
    SubmitField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.community.people.rules import ROLES
from micro_projects.web.forms import FileOrRows, Form, ValidationError, at_most, pasted_rows, required


class SignIn(Form):
    login = StringField(
        _l("手机号或账号"),
        [required(_l("请填写手机号或账号。")), at_most(80)],
        render_kw={"autocomplete": "username"},
    )
    password = PasswordField(
        _l("密码"),
        [required(_l("请填写密码。")), at_most(256)],
        render_kw={"autocomplete": "current-password"},
    )
    remember = BooleanField(_l("这是我自己的手机，一年内保持登录"), default=True)
    next = HiddenField()
    submit = SubmitField(_l("登录"))


class FirstPassword(Form):
    login = StringField(
        _l("账号"),
        [required(), at_most(80)],
        render_kw={"autocomplete": "username", "autocapitalize": "none", "spellcheck": "false"},
    )
    password = PasswordField(
        _l("新密码（至少 12 个字符）"), [required(), at_most(256)], render_kw={"autocomplete": "new-password"}
    )


class ChangePassword(Form):
    old = PasswordField(
        _l("当前密码"), [required(), at_most(256)], render_kw={"autocomplete": "current-password"}
    )
    new = PasswordField(
        _l("新密码（至少 12 个字符）"), [required(), at_most(256)], render_kw={"autocomplete": "new-password"}
    )
    submit = SubmitField(_l("更改密码"))


_CODE_INPUT_ATTRS = {"autocomplete": "one-time-code", "inputmode": "numeric", "spellcheck": "false"}


class SignInCode(Form):
    code = StringField(
        _l("动态码"), [required(_l("请填写动态码。")), at_most(40)], render_kw=_CODE_INPUT_ATTRS
    )
    submit = SubmitField(_l("登录"))


class SetUpTwoStep(Form):
    secret = HiddenField()
    code = StringField(_l("手机上显示的六位动态码"), [required(), at_most(20)], render_kw=_CODE_INPUT_ATTRS)
    password = PasswordField(
        _l("当前密码"), [required(), at_most(256)], render_kw={"autocomplete": "current-password"}
    )
    submit = SubmitField(_l("开启两步验证"))


class StopTwoStep(Form):
    """Form for disabling two-step verification; it needs a code in case the screen was left unattended."""

    code = StringField(
        _l("动态码或恢复码"), [required(), at_most(40)], id="stop-code", render_kw=_CODE_INPUT_ATTRS
    )
    submit = SubmitField(_l("停用两步验证"))


class ImportRoll(Form):
    file = FileField(_l("名册文件"), [FileOrRows(_l("请选择名册文件。"))])
    pasted = pasted_rows()
    submit = SubmitField(_l("校验文件（暂不导入）"))


class ConfirmRoll(Form):
    """Form for confirming a validated roll upload, identified by its token."""

    token = HiddenField()
    shown = HiddenField()
    """Digest of the previewed changes."""
    submit = SubmitField(_l("确认导入"))
    leave = SubmitField()
    """The button that also removes residents who are not in the file."""


class RemoveFromRoll(Form):
    reason = StringField(_l("移出原因"), [required(), at_most(200)])
    submit = SubmitField(_l("移出名册"))


class OpenResidentAccount(Form):
    login = StringField(_l("账号（便于居民记忆）"), [required(), at_most(80)])
    password = PasswordField(
        _l("初始密码（至少 12 个字符）"),
        [required(), at_most(256)],
        render_kw={"autocomplete": "new-password"},
    )
    submit = SubmitField(_l("创建账号"))


class ResetPassword(Form):
    password = PasswordField(
        _l("重设后的密码（至少 12 个字符）"),
        [required(), at_most(256)],
        render_kw={"autocomplete": "new-password"},
    )
    submit = SubmitField(_l("确认重设密码"))


class ResetAccount(ResetPassword):
    login = StringField(_l("人员账号"), [required(), at_most(80)])


class GiveRole(Form):
    OPEN_ENDED = ("until_on",)
    takes_name_alone = False
    """Whether a name is enough for somebody new, as where ID numbers are not used."""

    person = SelectField(_l("人选"), [Optional()], choices=[], validate_choice=False)
    login = StringField(_l("列表以外的人员：姓名、账号或证件号码"), [at_most(80)])
    name = StringField(_l("姓名"), [at_most(40)])
    phone = StringField(_l("电话"), [at_most(40)], render_kw={"inputmode": "tel"})
    role = SelectField(
        _l("角色"),
        [required()],
        choices=[SelectChoice(role_code, _l(label)) for role_code, label in ROLES.items()],
    )
    from_on = DateField(_l("任期开始"), [required()])
    until_on = DateField(_l("任期结束（当天起不再任职）"), [Optional()])
    submit = SubmitField(_l("授予角色"))

    def validate_login(self, field: StringField) -> None:
        if self.takes_name_alone and self.name.data and not self.person.data:
            return
        if bool(field.data) == bool(self.person.data):
            raise ValidationError(_l("请从列表中选择人员或填写本栏，二者只能选其一。"))


class EndRole(Form):
    holding = SelectField(_l("拟结束的任职"), coerce=int, choices=[])
    on = DateField(_l("离任日期（当天起不再任职）"), [required()])
    submit = SubmitField(_l("结束任期"))


class CloseAccount(Form):
    login = StringField(
        _l("姓名"), [required(), at_most(80)], description=_l("如有重名，请在姓名后空一格，加上手机号。")
    )
    submit = SubmitField(_l("下一步：核对"))


class AddAccount(Form):
    name = StringField(_l("姓名"), [required(), at_most(40)])
    login = StringField(_l("账号"), [required(), at_most(80)])
    password = PasswordField(
        _l("初始密码（至少 12 个字符）"),
        [required(), at_most(256)],
        render_kw={"autocomplete": "new-password"},
    )
    in_full = BooleanField(_l("对外显示全名（工作人员和议事会成员）"), default=True)
    submit = SubmitField(_l("创建账号"))
