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
    """The form for a project's lesson and the quantity used to compute its unit price."""

    lesson = TextAreaField(
        _l("经验"),
        [required(_l("请写一两句经验。")), at_most(LONGEST_LESSON)],
        description=_l(
            "别的社区再办这样的事，最该知道什么？比如哪里会多花钱、哪一步最慢。会公开，不要写个人信息。"
        ),
    )
    what = StringField(_l("做了什么"), [Optional(), at_most(30)], description=_l("比如：带靠背座椅。"))
    quantity = DecimalField(
        _l("数量"), [Optional(), NumberRange(Decimal("0.001"), 1_000_000, _l("请填写大于零的数。"))], places=3
    )
    unit = StringField(
        _l("计量单位"), [Optional(), at_most(6)], description=_l("张、米、盏、人次；说不清的三项都不填。")
    )

    def validate(self, extra_validators: object = None) -> bool:
        """Validate the form, requiring item, quantity and unit to be all filled or all empty."""
        is_valid = super().validate(extra_validators)
        measure_fields = [self.what, self.quantity, self.unit]
        empty = [field for field in measure_fields if not field.data]
        if len(empty) in (1, 2):
            for field in empty:
                field.errors = [*field.errors, _("做了什么、数量、单位要填就都填。")]
            return False
        return is_valid

    def measure(self) -> Measure | None:
        """Return the submitted item, unit and quantity, or None if they are blank."""
        if not self.quantity.data:
            return None
        return Measure(self.what.data, self.unit.data, int(self.quantity.data * 1000))
