"""Forms for recording leave and naming a substitute."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import DateField, HiddenField, SelectField

from micro_projects.web.forms import Form, required


class LeaveForm(Form):
    person = SelectField(_l("请假人员"), [required()], choices=[], validate_choice=False)
    until_on = DateField(_l("返岗日期"), [required()])


class SubstituteForm(Form):
    """Who stands in, and for how long. The action explains a choice that is no longer possible."""

    record = HiddenField()
    step = HiddenField()
    role = HiddenField()
    person = SelectField(_l("代理人"), [required()], choices=[], validate_choice=False)
    until_on = DateField(_l("代理结束日期（当天起不再代理）"), [required()])
