"""Forms for site visits. They validate input format only."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import DateTimeLocalField, SelectMultipleField, StringField, TextAreaField, widgets
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.community.files.forms import AltField, PhotoField
from micro_projects.deliberation.discussion.site_visits import rules
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import (
    Form,
    RealDayField,
    at_most,
    reject_personal_numbers,
    required,
    to_half_width,
)


class PlanForm(Form):
    starts_at = DateTimeLocalField(
        _l("踏勘日期和时间"),
        [required(_l("请填写日期和时间。"))],
        format=["%Y-%m-%dT%H:%M", "%Y-%m-%d %H:%M"],
        description=_l("请选择方便居民参加的时间，如周末或傍晚。"),
    )
    meeting = StringField(
        _l("集合地点"), [required(), at_most(120)], description=_l("请写明具体位置，方便初次到访者查找。")
    )
    leader = StringField(
        _l("带队人"), [required(), at_most(60)], description=_l("请填写姓名和身份，此项将公开。")
    )
    look_at = TextAreaField(
        _l("查看要点"),
        [at_most(600)],
        description=_l("例如：管线走向、夜间照明情况。"),
        render_kw={"rows": 3},
    )

    def when(self) -> datetime:
        when: datetime = self.starts_at.data.replace(tzinfo=ZONE)
        return when


class JoinForm(Form):
    resident = StringField(
        _l("委托报名的居民"),
        [required(), at_most(80)],
        description=_l("请填写居民姓名或手机号，本次发言将登记为代办。"),
        filters=[to_half_width],
    )


class CancelForm(Form):
    reason = TextAreaField(
        _l("取消原因"), [required(), at_most(300)], description=_l("原因将公开，并通知已报名人员。")
    )


class ReportForm(Form):
    happened_on = RealDayField(_l("踏勘日期"))
    came = SelectMultipleField(
        _l("已报名且到场的人员"),
        [Optional()],
        choices=[],
        coerce=int,
        option_widget=widgets.CheckboxInput(),
        widget=widgets.ListWidget(prefix_label=False),
    )
    others = TextAreaField(
        _l("其他参加人"),
        [at_most(1200)],
        description=_l(
            "每行一位，填写姓名和身份，例如“街道市政科工作人员”。名单将公开，如本人不愿公开姓名，可填写称呼。"
        ),
        render_kw={"rows": 3},
    )
    found = TextAreaField(
        _l("现场情况"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l("请说明现场状况、是否与提案相符，以及需修改之处。"),
    )
    photo1 = PhotoField(_l("照片一"))
    alt1 = AltField(_l("照片一说明"), of="photo1")
    photo2 = PhotoField(_l("照片二"))
    alt2 = AltField(_l("照片二说明"), of="photo2")
    photo3 = PhotoField(_l("照片三"))
    alt3 = AltField(_l("照片三说明"), of="photo3")

    def __init__(self, *args: Any, coming: Mapping[int, str], **kwargs: Any) -> None:
        """Build a site visit's report form; `coming` maps the ids of those who signed up to their names."""
        super().__init__(*args, **kwargs)
        self.came.choices = [SelectChoice(person_id, name) for person_id, name in coming.items()]
        if not coming:
            del self.came

    def who_came(self) -> list[int]:
        """Return the person ids of the signed-up people who were marked as attending."""
        return list(self.came.data or ()) if "came" in self else []

    def names(self) -> list[str]:
        return (self.others.data or "").splitlines()

    def photos(self) -> list[tuple[Any, str]]:
        """Return the uploaded photos as (prepared image, alt text) pairs."""
        pairs = ((self.photo1, self.alt1), (self.photo2, self.alt2), (self.photo3, self.alt3))
        return [(photo.prepared, alt.data) for photo, alt in pairs if photo.prepared]


class HeldVisitForm(ReportForm):
    """The report of a visit that was not announced here, or of a door-to-door survey."""

    happened_on = RealDayField(_l("踏勘或走访日期"))
    found = TextAreaField(
        _l("现场情况或走访结果"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l(
            "入户走访的，请写明户数和主要意见，例如“走访60户，赞成52户，反对8户，主要担心噪声”。请勿写出住户的姓名和门牌。"
        ),
    )
    meeting = StringField(_l("地点"), [required(), at_most(120), reject_personal_numbers])
    leader = StringField(
        _l("带队人"), [required(), at_most(60)], description=_l("请填写姓名和身份，此项将公开。")
    )
