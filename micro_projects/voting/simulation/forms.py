"""The form for choosing what to simulate."""

from __future__ import annotations

from typing import Any

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import SelectField, StringField, SubmitField, ValidationError

from micro_projects.voting.counting.figures import parse_exact
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.simulation.runner import MOST_THRESHOLDS
from micro_projects.web.forms import Form, MoneyField, at_most, to_half_width


class SimulationForm(Form):
    """A counted round or a file to simulate, with an optional budget and score thresholds."""

    round = SelectField(_l("选择投票轮次"), validate_choice=False)
    file = FileField(
        _l("或者上传一个文件"),
        description=_l("Pabulib 的 .pb，或者整轮数据的 .json，最多 5 MB。只用来算这一次，不保存。"),
    )
    budget = MoneyField(_l("调整后的预算"), description=_l("不填就用当时的预算。"))
    thresholds = StringField(
        _l("试算的最低得分"),
        [at_most(60)],
        description=_l("最多三个，用空格隔开，例如 5 20 50。不填就用今年实施细则的最低得分。"),
        filters=[to_half_width],
    )
    submit = SubmitField(_l("比较"))

    def validate_thresholds(self, field: Any) -> None:
        """Raise a validation error unless the field holds at most three non-negative minimum scores."""
        try:
            thresholds = self.least()
        except ValueError:
            raise ValidationError(field.gettext("请填写数字，用空格隔开。")) from None
        if len(thresholds) > MOST_THRESHOLDS or any(value < 0 for value in thresholds):
            raise ValidationError(field.gettext("最多三个不小于 0 的数。"))

    def least(self) -> list[Number]:
        """Parse the typed score thresholds. Raises ValueError if one is not a number."""
        normalized = (self.thresholds.data or "").replace(",", " ").replace(",", " ").replace("、", " ")
        return [parse_exact(text) for text in normalized.split()]
