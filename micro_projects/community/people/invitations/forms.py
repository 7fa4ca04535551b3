"""Forms for issuing invitation codes and for joining without an ID number."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, IntegerField, SelectField, StringField, SubmitField, TelField
from wtforms.fields import SelectChoice
from wtforms.validators import NumberRange, ValidationError

from micro_projects.community.people.invitations.rules import MOST_AT_ONCE, combine_flat
from micro_projects.tables import cell_types
from micro_projects.web.forms import Form, at_most, required
from micro_projects.web.import_feedback import CellValidator

_ELSEWHERE = "elsewhere"


class InviteForm(Form):
    count = IntegerField(_l("邀请码数量"), [required(), NumberRange(1, MOST_AT_ONCE)], default=10)


class JoinForm(Form):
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
    building = SelectField(_l("楼栋"), choices=[], validate_choice=False, default="")
    household = StringField(_l("楼栋和房号"), [required(), at_most(30), CellValidator(cell_types.HOUSEHOLD)])
    phone = TelField(
        _l("手机号"), [at_most(40), CellValidator(cell_types.PHONE)], description=_l("仅凭邀请码加入时保存。")
    )
    recovery = BooleanField(_l("我以前加入过，换了手机或忘了密码"))
    adult = SubmitField(_l("提交"))
    """Pressing it declares that the applicant is an adult resident."""

    @property
    def flat(self) -> str:
        """The chosen building with the typed door, or else what was typed."""
        building = "" if self.building.data == _ELSEWHERE else self.building.data or ""
        return combine_flat(building, self.household.data)

    def offer_buildings(self, buildings: Sequence[str]) -> None:
        if buildings:
            self.household.label.text = _("房号")
            self.building.choices = [
                SelectChoice("", _("请选择")),
                *(SelectChoice(building, building) for building in buildings),
                SelectChoice(_ELSEWHERE, _("其他（在下面写明楼栋）")),
            ]

    def validate_building(self, field: SelectField) -> None:
        """Refuse a building that was not offered, and a door alone where there are buildings to choose from."""
        is_door_alone = (self.household.data or "").rstrip("室房号").isdigit()  # zh only
        is_offered = any(choice.value == field.data for choice in field.choices)
        if (field.data and not is_offered) or (field.choices and not field.data and is_door_alone):
            raise ValidationError(_("请选择楼栋。"))
