"""Forms for account activation."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import HiddenField, PasswordField, StringField, SubmitField

from micro_projects.community.people.forms import SignIn
from micro_projects.web.forms import Form, at_most, required


class ActivationCode(Form):
    code = StringField(
        _l("激活码"),
        [required(_l("请输入激活单或短信中的激活码。")), at_most(60)],
        render_kw={"autocomplete": "off", "autocapitalize": "characters", "spellcheck": "false"},
    )
    submit = SubmitField(_l("下一步"))


class ChoosePassword(Form):
    password = PasswordField(
        _l("新密码（至少 12 个字符）"),
        [required(_l("请填写密码。")), at_most(256)],
        render_kw={"autocomplete": "new-password"},
    )
    remember = SignIn.remember
    submit = SubmitField(_l("确认密码并继续"))


class ChooseAccount(ChoosePassword):
    login = StringField(
        _l("账号"),
        [at_most(80)],
        render_kw={"autocomplete": "username", "autocapitalize": "none", "spellcheck": "false"},
    )


class PrintSlips(Form):
    """The form that issues activation codes to a group.

    `seen` is the newest activation id shown, so a double click issues the codes only once.
    """

    who = HiddenField()
    seen = HiddenField()
