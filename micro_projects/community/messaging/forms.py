"""The notification preferences form."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import RadioField, StringField
from wtforms.validators import Optional, Regexp

from micro_projects.web.forms import Form, at_most, to_half_width


class PreferencesForm(Form):
    channel = RadioField(_l("通知设置"), [Optional()])
    mail = StringField(
        _l("电子邮箱"),
        [
            Optional(),
            at_most(200),
            Regexp(
                r"[^@\s<>,;]+@[^@\s<>,;]+\.[^@\s<>,;]+$",
                message=_l("请输入正确的邮箱地址，例如 name@example.cn。"),
            ),
        ],
        filters=[to_half_width],
    )
    wecom = StringField(
        _l("企业微信账号"),
        [Optional(), at_most(64), Regexp(r"\w[\w.@-]*$", message=_l("账号只能包含字母、数字、点和连字符。"))],
        description=_l("企业微信通知仅限本单位成员，其他居民无法接收。"),
    )
    least = RadioField(_l("通知范围"), [Optional()], coerce=int)
