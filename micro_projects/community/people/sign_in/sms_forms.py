"""Forms for signing in by SMS."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import StringField

from micro_projects.community.people.forms import SignIn
from micro_projects.community.people.requests.forms import IdentityForm, PhoneCode
from micro_projects.web.forms import Form, at_most, to_half_width


class RequestCodeForm(Form):
    phone = IdentityForm.phone


class EnterCodeForm(Form):
    """The code and, for a shared phone, who is signing in."""

    code = PhoneCode.code
    identity = StringField(
        _l("身份证号码"),
        [at_most(40)],
        filters=[to_half_width],
        description=_l("如未登记证件号码，请填写姓名。"),
        render_kw={"autocomplete": "off"},
    )
    remember = SignIn.remember
