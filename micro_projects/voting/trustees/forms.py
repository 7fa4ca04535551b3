"""Forms for key trustees: confirming a share and returning it."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_babel import lazy_pgettext
from wtforms import StringField, SubmitField, TextAreaField

from micro_projects.web.forms import Form, at_most, required


class ConfirmForm(Form):
    """The two words that confirm a share; the view sets the labels to their positions."""

    first = StringField(_l("第一个"), validators=[required(), at_most(20)])
    second = StringField(_l("第二个"), validators=[required(), at_most(20)])
    submit = SubmitField(lazy_pgettext("button", "核对"))


class ReturnForm(Form):
    words = TextAreaField(
        _l("纸上的33个词"),
        validators=[required(), at_most(600)],
        description=_l("请按顺序输入英文词或对应的数字（1至1024），用空格分隔。"),
        render_kw={"autocomplete": "off"},
    )
    submit = SubmitField(_l("交回份额"))
