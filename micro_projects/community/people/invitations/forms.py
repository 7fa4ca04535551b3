"""Forms for issuing invitation codes and for joining without an ID number."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, IntegerField, SelectField, StringField, SubmitField, TelField
from wtforms.validators import NumberRange

from micro_projects.community.people.invitations.rules import MOST_AT_ONCE
from micro_projects.tables import cell_types
from micro_projects.web.forms import Form, at_most, required
from micro_projects.web.import_feedback import CellValidator


class InviteForm(Form):
    """The number of codes to issue."""

    count = IntegerField(_l("邀请码数量"), [required(), NumberRange(1, MOST_AT_ONCE)], default=10)


class JoinForm(Form):
    """A resident's details, with or without an invitation code."""

    code = StringField(
        _l("邀请码"),
        [at_most(60)],
        description=_l("如没有邀请码，请留空。"),
        render_kw={"autocomplete": "off", "autocapitalize": "characters", "data-letter-code": ""},
    )
    place = SelectField(_l("所在社区"), [required(_l("请选择社区。"))], choices=[])
    name = StringField(
        _l("姓名"),
        [required(), at_most(40), CellValidator(cell_types.NAME)],
        render_kw={"autocomplete": "name"},
    )
    household = StringField(_l("楼栋和房号"), [required(), at_most(30), CellValidator(cell_types.HOUSEHOLD)])
    phone = TelField(
        _l("手机号"), [at_most(40), CellValidator(cell_types.PHONE)], description=_l("仅凭邀请码加入时保存。")
    )
    recovery = BooleanField(_l("我以前加入过，换了手机或忘了密码"))
    adult = SubmitField(_l("提交"))
    """Pressing it declares that the applicant is an adult resident."""
