"""Forms for inviting a provider and entering its paper documents."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    RadioField,
    StringField,
)
from wtforms.fields import SelectChoice

from micro_projects.community.files.forms import UploadField
from micro_projects.execution.project.forms import Quote, RegisterContractor
from micro_projects.web.forms import (
    Form,
    at_most,
    require_choice,
    required,
    to_half_width,
)


class InviteProvider(RegisterContractor):
    """A provider's registration details as entered by an officer."""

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
    channel = RadioField(
        _l("办理方式"),
        [require_choice()],
        choices=[
            SelectChoice("online", _l("由该单位自行在网上办理，激活码由其他工作人员发放")),
            SelectChoice("paper", _l("由该单位提交纸质材料，工作人员代录")),
        ],
        default="online",
    )


class PaperScan(Form):
    """The signed document behind a form that staff fill in for a provider."""

    paper = UploadField(
        _l("对方签字或盖章的材料"),
        [required()],
        description=_l("原件不公开，仅公开校验值（用于核对文件是否被改动）。"),
    )


class PaperQuote(Quote, PaperScan):
    """A quotation received on paper."""

    provider = RadioField(_l("承接单位"), [require_choice()])
