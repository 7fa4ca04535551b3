"""The one form around the list of payables."""

from flask_babel import lazy_gettext as _l
from wtforms import SelectMultipleField, StringField

from micro_projects.web.forms import Form, RealDayField, at_most, reject_personal_numbers


def parse_id(text: str) -> int:
    """Cut the number to what the database's integers hold."""
    return int(text[:9])


class ClaimsForm(Form):
    """A row's own button has that claim's id as its value. The buttons below the list take the ticked ones."""

    ticked = SelectMultipleField(_l("付款申请"), coerce=parse_id, validate_choice=False)
    happened_on = RealDayField(_l("交上去或被退回的日期"), description="")
    remark = StringField(_l("备注（如退回的原因）"), [at_most(100), reject_personal_numbers], default="")
