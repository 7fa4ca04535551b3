"""The form for entering budget codes."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import StringField

from micro_projects.web.forms import Form, at_most, required
lazy from micro_projects.execution.money.budget_codes import rules
lazy from micro_projects.execution.money.budget_codes.rules import Codes


class Classify(Form):
    """The budget codes of a grant or payment, as approved by the treasury."""

    item = StringField(
        _l("预算项目"), [required(), at_most(80)], description=_l("按预算批复填写项目名称或编码。")
    )
    functional = StringField(
        _l("支出功能分类"), [required(), at_most(20)], description=_l("7位数字，例如2120399。")
    )
    economic = StringField(
        _l("政府预算支出经济分类"), [required(), at_most(20)], description=_l("5位数字，例如50502。")
    )
    department = StringField(
        _l("部门预算支出经济分类"),
        [at_most(20)],
        description=_l("5位数字，例如30299；如区里无要求，可不填。"),
    )

    def codes(self) -> Codes:
        return rules.parse_codes(
            *(field.data or "" for field in (self.item, self.functional, self.economic, self.department))
        )
