"""Forms for audits. Business rules are checked by the commands."""

from __future__ import annotations

from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import DateField, IntegerField, RadioField, SelectField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import InputRequired, NumberRange, Optional

from micro_projects.community.files.forms import UploadField
from micro_projects.kernel.audit_labels import AUDIT_TOPICS
from micro_projects.supervision.audits import rules
from micro_projects.supervision.audits.population_queries import POPULATIONS
from micro_projects.web.converters import LARGEST
from micro_projects.web.forms import (
    Form,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)


class OpenAuditForm(Form):
    place = SelectField(_l("审计对象"), [require_choice()], choices=[])
    title = StringField(_l("审计名称"), [required(), at_most(80)])
    questions = TextAreaField(
        _l("要回答的问题"),
        [required(), at_most(3000), reject_personal_numbers],
        description=_l("此内容将公开。例如：合同是否拆分？付款前各节点是否均已核实？"),
    )
    since = DateField(
        _l("起始日期"), [required(_l("请填写日期。"))], description=_l("自该日起发生的事项纳入审计范围。")
    )
    until = DateField(
        _l("结束日期"), [required(_l("请填写日期。"))], description=_l("含当日，不得晚于今天。")
    )
    ends = DateField(
        _l("审计结束日期"),
        [required(_l("请填写日期。"))],
        description=_l("该日及之前可查看实名和不公开的文件。期限只能延长，不得缩短。"),
    )

    def __init__(self, *args: Any, places: list[tuple[str, str]], **kwargs: Any) -> None:
        """Build the form for opening an audit; `places` are the (code, name) pairs of the areas to choose from."""
        super().__init__(*args, **kwargs)
        self.place.choices = [SelectChoice(code, name) for code, name in places]


class Extend(Form):
    ends = DateField(_l("延长至"), [required(_l("请填写日期。"))])


class Sample(Form):
    what = RadioField(
        _l("抽样类别"),
        [require_choice()],
        choices=[SelectChoice(key, _l(population.name)) for key, population in POPULATIONS.items()],
    )
    size = IntegerField(
        _l("抽样数量"),
        [InputRequired(_l("请填写件数。")), NumberRange(1, LARGEST, _l("请填写不小于1的整数。"))],
        render_kw={"inputmode": "numeric"},
    )


class Paper(Form):
    title = StringField(_l("标题"), [required(), at_most(120)])
    text = TextAreaField(_l("检查内容及结果"), [required(), at_most(10_000)], description=_l("底稿不公开。"))
    document = UploadField(_l("附件"))


class ItemPaper(Paper):
    outcome = RadioField(
        _l("结论"),
        [require_choice()],
        choices=[SelectChoice(key, _l(label)) for key, label in rules.OUTCOMES.items()],
    )


class DraftReportForm(Form):
    draft = TextAreaField(
        _l("报告草稿"),
        [required(), at_most(30_000)],
        description=_l("草稿先送被审计单位征求意见，暂不公开。请勿填写居民姓名和电话。"),
    )


class Respond(Form):
    text = TextAreaField(
        _l("书面意见"),
        [required(), at_most(10_000), reject_personal_numbers],
        description=_l("随报告全文公开。"),
    )


class Report(Form):
    report = TextAreaField(
        _l("审计报告"),
        [required(), at_most(30_000), reject_personal_numbers],
        description=_l("全文公开，公开后不得修改。"),
    )


class End(Form):
    reason = TextAreaField(
        _l("终止原因"),
        [required(), at_most(1000), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )


class SetFollowUp(Form):
    due = DateField(_l("后续检查日期"), [required(_l("请填写日期。"))])


class FollowUpResultForm(Form):
    outcome = RadioField(
        _l("后续检查的结果"),
        [require_choice()],
        choices=[SelectChoice(key, _l(label)) for key, label in rules.KEPT.items()],
    )
    checked_on = RealDayField(_l("检查日期"))
    text = TextAreaField(
        _l("检查情况"),
        [required(), at_most(3000), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )


class Filter(Form):
    OPEN_ENDED = ("since", "until")

    class Meta(Form.Meta):
        """No CSRF token is needed for a read-only form."""

        csrf = False

    act = SelectField(
        _l("类型"),
        [at_most(40)],
        validate_choice=False,
        choices=lambda: [
            ("", _("全部")),
            *((prefix, _(label)) for prefix, label in AUDIT_TOPICS.items()),
        ],
    )
    code = StringField(_l("项目名称或编号"), [at_most(60)])
    since = DateField(_l("起始日期"), [Optional()])
    until = DateField(_l("结束日期"), [Optional()])


class Unmask(Form):
    reason = StringField(
        _l("查看理由"),
        [required(_l("请写明与哪项审计有关。")), at_most(300)],
        description=_l("每次查看都记入操作日志，次数对外公布。"),
    )
