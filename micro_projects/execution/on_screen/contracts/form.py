"""The contract form, with one row per milestone. Empty rows are ignored."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import fields, replace
from decimal import Decimal
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, DateField, DecimalField, FieldList, FormField, IntegerField, StringField
from wtforms.validators import NumberRange, Optional

from micro_projects.kernel.money import ZERO
from micro_projects.web.forms import Form, MoneyField, at_most, required
lazy from micro_projects.execution.on_screen.contracts.template import PlannedMilestone, Terms

ROWS = 12
"""The number of milestone rows in the form."""
_LEAST_PERCENT = Decimal("0.01")


class MilestoneRow(Form):
    class Meta(Form.Meta):
        """Subforms have no CSRF token of their own."""

        csrf = False

    title = StringField(_l("节点名称"), [Optional(), at_most(60)])
    evidence = StringField(_l("完成时需提交的佐证"), [Optional(), at_most(200)])
    weight = IntegerField(
        _l("比重（百分比）"), [Optional(), NumberRange(1, 100, _l("请填写1到100之间的整数。"))]
    )
    amount = MoneyField(_l("完成后付款金额"), [Optional()])
    due_on = DateField(_l("完成日期"), [Optional()])

    def is_empty(self) -> bool:
        return not any(
            (self.title.data, self.evidence.data, self.weight.data, self.amount.data, self.due_on.data)
        )


def _build_milestone_data(part: PlannedMilestone) -> dict[str, Any]:
    """Return a milestone's initial form data, with its title and evidence in the user's language."""
    return {**_to_dict(part), "title": _(part.title), "evidence": _(part.evidence)}


def _to_dict(record: PlannedMilestone | Terms) -> dict[str, Any]:
    return {field.name: getattr(record, field.name) for field in fields(record)}


class ContractForm(Form):
    number = StringField(_l("合同编号"), [required(), at_most(60)])
    amount = MoneyField(_l("合同金额"), [required()])
    advance = MoneyField(_l("预付款"), [Optional()], description=_l("如无预付款可不填。"))
    signed_on = DateField(_l("签订日期"), [required()])
    starts_on = DateField(_l("开工日期"), [required()])
    ends_on = DateField(_l("完工日期"), [required()])
    retention = IntegerField(_l("约定的质保金比例（百分比）"), [Optional(), NumberRange(0, 10)])
    retains_advance = BooleanField(_l("质保金按合同总额计算，含预付款"))
    warranty_months = IntegerField(_l("质保期（月）"), [Optional(), NumberRange(1, 120)])
    daily_penalty = DecimalField(
        _l("约定的每日违约金（合同金额的百分比）"),
        [Optional(), NumberRange(_LEAST_PERCENT, 1)],
        description=_l("照合同填写，如万分之五填0.05。未约定的不填。"),
    )
    most_penalty = DecimalField(
        _l("约定的违约金上限（百分比）"), [Optional(), NumberRange(_LEAST_PERCENT, 30)]
    )
    repair_days = IntegerField(
        _l("约定的保修期内修复时限（工作日）"),
        [Optional(), NumberRange(1, 60)],
        description=_l("未约定的不填。"),
    )
    is_copied = False
    """Whether the last three terms are copied from a paper contract. Otherwise the rules set them."""
    milestones = FieldList(FormField(MilestoneRow, label=_l("节点")), label=_l("节点"))

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the form, requiring a title, weight and date in every non-empty milestone row."""
        is_valid: bool = super().validate(extra_validators)
        daily = self.daily_penalty.data
        if is_valid and daily and daily > (self.most_penalty.data or 0):
            self.most_penalty.errors = [_l("请填写上限，不得低于每日违约金。合同未写明的，请填30。")]
            is_valid = False
        for row in self.milestones:
            if row.form.is_empty():
                continue
            for name in ("title", "weight", "due_on"):
                field = row.form[name]
                if not field.data and not field.errors:
                    field.errors = [*field.errors, _l("请填写此项。")]
                    is_valid = False
        return is_valid

    def with_room(self) -> ContractForm:
        while len(self.milestones.entries) < ROWS:
            self.milestones.append_entry()
        return self

    def open_rows(self) -> int:
        """Return how many milestone rows to show initially: up to the last filled one, plus one."""
        filled = [n for n, row in enumerate(self.milestones, 1) if not row.form.is_empty()]
        return max(filled, default=0) + 1

    @classmethod
    def drafted(cls, terms: Terms, parts: Sequence[PlannedMilestone]) -> ContractForm:
        """Build a form prefilled with a draft contract; submitted data takes precedence."""
        form: ContractForm = cls(
            data={**_to_dict(terms), "milestones": [_build_milestone_data(part) for part in parts]}
        )
        return form

    def terms(self) -> Terms:
        terms = Terms(
            self.number.data,
            self.amount.data or ZERO,
            self.advance.data or ZERO,
            self.signed_on.data,
            self.starts_on.data,
            self.ends_on.data,
            self.retention.data,
            warranty_months=self.warranty_months.data,
            retains_advance=self.retains_advance.data,
        )
        if not self.is_copied:
            return terms
        penalty = round(100 * (self.daily_penalty.data or 0))
        most = round(100 * (self.most_penalty.data or 0)) if penalty else 0
        return replace(terms, penalty=penalty, penalty_most=most, defect_days=self.repair_days.data or 0)

    def parts(self) -> list[PlannedMilestone]:
        return [
            PlannedMilestone(
                subform.title.data,
                subform.evidence.data or "",
                subform.weight.data,
                subform.amount.data or ZERO,
                subform.due_on.data,
            )
            for subform in (row.form for row in self.milestones)
            if not subform.is_empty()
        ]
