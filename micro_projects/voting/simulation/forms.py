"""The form for choosing what to simulate."""

from __future__ import annotations

from typing import Any

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from wtforms import SelectField, StringField, SubmitField, ValidationError

from micro_projects.voting.counting.figures import parse_exact
from micro_projects.voting.counting.round_data import Number
from micro_projects.web.forms import Form, MoneyField, at_most, to_half_width
lazy from micro_projects.voting.simulation.runner import MOST_THRESHOLDS


class SimulationForm(Form):
    """A counted round or a file to simulate, with an optional budget and score thresholds."""

    round = SelectField(_l("选择投票轮次"), validate_choice=False)
    file = FileField(
        _l("或上传文件"),
        description=_l(
            "支持 Pabulib 的 .pb 文件或整轮数据的 .json 文件，最大 5 MB，仅用于本次计算，不会保存。"
        ),
    )
    budget = MoneyField(_l("调整后的预算"), description=_l("如不填写，使用原预算。"))
    thresholds = StringField(
        _l("试算的最低得分"),
        [at_most(60)],
        description=_l("最多三个，用空格分隔，例如 5 20 50。如不填写，使用本年度实施细则规定的最低得分。"),
        filters=[to_half_width],
    )
    submit = SubmitField(_l("比较"))

    def validate_thresholds(self, field: Any) -> None:
        try:
            thresholds = self.least()
        except ValueError:
            raise ValidationError(field.gettext("请填写数字，用空格隔开。")) from None
        if len(thresholds) > MOST_THRESHOLDS or any(value < 0 for value in thresholds):
            raise ValidationError(field.gettext("请填写不小于 0 的数字，最多三个。"))

    def least(self) -> list[Number]:
        normalized = (self.thresholds.data or "").replace(",", " ").replace(",", " ").replace("、", " ")
        return [parse_exact(text) for text in normalized.split()]
