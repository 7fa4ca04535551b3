"""The form that reports a death."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import SelectField

from micro_projects.web.forms import Form, required


class DeathForm(Form):
    person = SelectField(_l("去世的任职人员"), [required()], choices=[])
