"""Forms for the project library."""

from __future__ import annotations

from decimal import Decimal

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import DecimalField, StringField, TextAreaField
from wtforms.validators import NumberRange, Optional

from micro_projects.supervision.library.rules import LONGEST_LESSON, Measure
from micro_projects.web.forms import Form, at_most, required


class Lesson(Form):
    lesson = TextAreaField(
        _l("经验"),
        [required(_l("请简要填写项目经验。")), at_most(LONGEST_LESSON)],
        description=_l("请写明可供借鉴的经验，如容易超支或耗时最长的环节。内容将公开，请勿填写个人信息。"),
    )
    what = StringField(_l("实施内容"), [Optional(), at_most(30)], description=_l("例如：带靠背座椅。"))
    quantity = DecimalField(
        _l("数量"), [Optional(), NumberRange(Decimal("0.001"), 1_000_000, _l("请填写大于零的数。"))], places=3
    )
    unit = StringField(
        _l("计量单位"),
        [Optional(), at_most(6)],
        description=_l("例如张、米、盏、人次。如无法计量，三项均留空。"),
    )

    def validate(self, extra_validators: object = None) -> bool:
        is_valid = super().validate(extra_validators)
        measure_fields = [self.what, self.quantity, self.unit]
        empty = [field for field in measure_fields if not field.data]
        if len(empty) in (1, 2):
            for field in empty:
                field.errors = [*field.errors, _("完成内容、数量和单位须同时填写或同时留空。")]
            return False
        return is_valid

    def measure(self) -> Measure | None:
        if not self.quantity.data:
            return None
        return Measure(self.what.data, self.unit.data, int(self.quantity.data * 1000))
