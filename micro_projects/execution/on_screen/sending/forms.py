"""Forms that record how and when a payment was sent."""

from __future__ import annotations

from flask import request
from flask_babel import lazy_gettext as _l
from wtforms import DateField, RadioField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.execution.on_screen.sending import rules
from micro_projects.kernel.refusal import N_, Refusal, require_found
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, require_choice, required

NO_DAY = Refusal(
    "sending_day_missing",
    N_("尚未填写支付日期。"),
    N_("请按回单或收条填写；如尚未支付，请在支付后登记。"),
    422,
)
_METHODS = [SelectChoice(code, _l(label)) for code, label in rules.MANUAL_METHODS.items()]


class SendingForm(Form):
    sent_via = RadioField(_l("付款方式"), [require_choice()], choices=_METHODS)
    sent_on = DateField(_l("支付日期"), [required()])


class ReleaseForm(Form):
    """The same while releasing, in a community that does not use banking."""

    sent_via = RadioField(
        _l("付款方式"),
        [Optional()],
        choices=[*_METHODS, SelectChoice("later", _l("尚未支付，支付后再登记"))],
        default="transfer",
    )
    sent_on = DateField(_l("支付日期"), [Optional()], default=lambda: now().astimezone(ZONE).date())

    def read_sending(self) -> rules.SendingDetails | None:
        """Return how the payment was sent, or None if it was not."""
        if request.form.get("sent_via") not in rules.MANUAL_METHODS:
            return None
        return rules.SendingDetails(self.sent_via.data, require_found(self.sent_on.data, NO_DAY))
