"""Forms to propose and decide a write-off."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import RadioField, TextAreaField
from wtforms.fields import SelectChoice

from micro_projects.web.forms import Form, at_most, reject_personal_numbers, require_choice, required


class WriteOffForm(Form):
    contract = RadioField(_l("欠款"), [require_choice()], coerce=int)
    reason = TextAreaField(
        _l("理由"),
        [required(), at_most(1000), reject_personal_numbers],
        description=_l("请写明追讨经过及无法收回的原因，核销后将公开。"),
    )


class WriteOffDecisionForm(Form):
    write_off = RadioField(
        _l("您的决定"),
        [require_choice()],
        choices=[
            SelectChoice("yes", _l("核销：不再追讨，并予公开")),
            SelectChoice("no", _l("不核销：继续追讨")),
        ],
    )
    reason = TextAreaField(
        _l("理由"), [at_most(1000)], description=_l("如不核销，须写明理由，理由将告知财务。")
    )
