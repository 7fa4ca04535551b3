"""Forms for voting codes, voting letters and booths."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import DateTimeLocalField, HiddenField, StringField, SubmitField

from micro_projects.web.forms import Form, at_most, required

_CODE = {"autocomplete": "off", "autocapitalize": "characters", "spellcheck": "false"}


class LetterCode(Form):
    code = StringField(_l("投票码"), [required(), at_most(80)], render_kw=_CODE)
    submit = SubmitField(_l("下一步"))


class BoothCode(Form):
    code = StringField(_l("现场码"), [required(), at_most(40)], render_kw=_CODE)
    submit = SubmitField(_l("打开我的选票"))


class FindVoter(Form):
    national_id = StringField(
        _l("证件号码"), [at_most(40)], render_kw={"autocomplete": "off", "spellcheck": "false"}
    )
    household = StringField(_l("户号"), [at_most(30)], render_kw={"autocomplete": "off"})
    submit = SubmitField(_l("搜索"))


class Letters(Form):
    """Request to print a grid's next letters. `seen` is the latest run number, so a double click prints only once."""

    grid = HiddenField()
    seen = HiddenField()
    submit = SubmitField(_l("打印本批投票信"))


class OpenShift(Form):
    venue = StringField(
        _l("地点"),
        [required(), at_most(60)],
        description=_l("请写明具体位置，例如莲花二村南门岗亭旁。此内容将公开。"),
    )
    starts = DateTimeLocalField(_l("开放时间"), [required()])
    ends = DateTimeLocalField(_l("关闭时间"), [required()])
    submit = SubmitField(_l("公布该投票点"))
