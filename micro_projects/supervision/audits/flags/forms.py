"""Forms for choosing what the red flags cover and for examining a lead."""

from __future__ import annotations

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import DateField, SelectField, TextAreaField
from wtforms.validators import Optional, ValidationError

from micro_projects.supervision.audits.flags.period import ALL_TIME, Period
from micro_projects.web.forms import Form, at_most, reject_personal_numbers, required


class ScopeForm(Form):
    """The area and period, submitted by GET."""

    OPEN_ENDED = ("since", "until")

    class Meta(Form.Meta):
        """No CSRF token is needed for a read-only form."""

        csrf = False

    place = SelectField(_l("审计范围"), choices=[], validate_choice=False)
    since = DateField(_l("起始日期"), [Optional()])
    until = DateField(_l("结束日期"), [Optional()])

    def validate_until(self, field: DateField) -> None:
        if field.data and self.since.data and field.data < self.since.data:
            raise ValidationError(_("结束日期不能早于开始日期。"))

    def read_period(self) -> Period:
        """Validate the form and return its period; all time if it is invalid."""
        if not self.validate():
            return ALL_TIME
        days = self.since.data or ALL_TIME.since, self.until.data or ALL_TIME.until
        return Period(*(min(max(day, ALL_TIME.since), ALL_TIME.until) for day in days))


class ExaminationForm(Form):
    note = TextAreaField(
        _l("核查说明"),
        [required(_l("请写明核查内容和结论。")), at_most(2000), reject_personal_numbers],
        description=_l("仅审计员可见，保存后不得修改。"),
    )


class ReasonForm(Form):
    """The field that a page adds to its own form if it shows a high lead."""

    class Meta(Form.Meta):
        """The page's form carries the CSRF token."""

        csrf = False

    lead_reason = TextAreaField(
        _l("存在高风险疑点，仍予办理的理由"),
        [required(), at_most(2000), reject_personal_numbers],
        description=_l("请写明向谁核实、结果如何。理由不公开，供审计和复核时查看。"),
    )
