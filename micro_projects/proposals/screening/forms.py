"""The screening form with the extra fields of the simplified procedure."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import RadioField, TextAreaField
from wtforms.validators import Optional

from micro_projects.proposals.proposal.forms import ScreenForm, yes_no
from micro_projects.proposals.proposal.text_fields import LONGEST_TEXT
from micro_projects.web.forms import MoneyField, ValidationError, at_most, reject_personal_numbers

USUAL_REASON = "必填材料齐全，不属于不得使用本资金的事项。"  # zh only


class ReviewForm(ScreenForm):
    """Screening, feasibility and price in one entry. Cycles without the simplified procedure ignore the last two."""

    feasible = RadioField(_l("是否可行"), choices=yes_no(_l("可行"), _l("不可行")), default="yes")
    price = MoneyField(_l("核定价格"), [Optional()], description=_l("如认可提案人的估算，请留空。"))
    reason = TextAreaField(
        _l("理由"),
        [at_most(LONGEST_TEXT), reject_personal_numbers],
        description=_l(
            "如予以通过，可不填写，系统将公开默认理由：“必填材料齐全，不属于不得使用本资金的事项”。"
        ),
    )

    def validate_reason(self, _field: TextAreaField) -> None:
        """Require the officer's own words for a negative finding."""
        if not self.get_reason():
            raise ValidationError(_l("请写明不通过或不可行的理由，勿填写个人信息。"))

    def get_reason(self) -> str:
        """Return the typed reason or, if nothing speaks against the proposal, the usual one."""
        is_negative = "no" in (self.passed.data, self.feasible.data)
        return (self.reason.data or "").strip() or ("" if is_negative else USUAL_REASON)
