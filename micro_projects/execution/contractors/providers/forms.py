"""The form for inviting a provider."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    StringField,
)

from micro_projects.execution.project.forms import RegisterContractor
from micro_projects.web.forms import (
    at_most,
    required,
    to_half_width,
)


class InviteProvider(RegisterContractor):
    social = BooleanField(_l("属于社会组织"))
    individual = BooleanField(
        _l("属于个人（如维修师傅）"),
        description=_l("名称和负责人均填写其姓名。地址和电话不公开，仅用于核查关联关系。"),
    )
    phone = StringField(
        _l("电话"),
        [required(), at_most(30)],
        description=_l("单位电话将公开，个人电话不公开。"),
        filters=[to_half_width],
    )
    credit_code = StringField(
        _l("统一社会信用代码"),
        [at_most(40)],
        default="",
        description=_l("个人无需填写；仅在街道备案的社区社会组织可不填。"),
    )
    owner = StringField(
        _l("法定代表人或负责人"), [required(), at_most(40)], description=_l("此项内容将公开。")
    )
    contact = StringField(_l("经办人姓名"), [at_most(40)], description=_l("如与负责人为同一人，可不填。"))
