"""Forms for surveys and arguments. They validate input format only."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import DateField, RadioField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.deliberation.viewpoints import rules
from micro_projects.web.forms import (
    Form,
    at_most,
    capitals,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)


class ConversationForm(Form):
    question = StringField(
        _l("征集问题"),
        [required(_l("请填写问题。")), at_most(rules.LONGEST_QUESTION), reject_personal_numbers],
        description=_l("请用一句话提问，例如“小区要不要限制电动车进楼道？”"),
    )
    about = TextAreaField(
        _l("背景"),
        [Optional(), at_most(rules.LONGEST_ABOUT), reject_personal_numbers],
        description=_l("请介绍居民表态前需了解的现状、已确定的事项和仍可调整的内容。"),
    )
    proposal = StringField(
        _l("相关提案"),
        [Optional(), at_most(40)],
        description=_l("请填写提案编号，如不涉及具体提案可留空。"),
        filters=[capitals],
    )
    opens_on = DateField(_l("开始日期"), [Optional()], description=_l("留空则立即开始。"))
    closes_on = DateField(
        _l("结束日期"),
        [required(_l("请选择结束日期。"))],
        description=_l("当日 24:00 截止，征集开始后不可修改。"),
    )
    seeds = TextAreaField(
        _l("初始观点"),
        [required(_l("请至少填写三条。"))],
        description=_l("每行一条，共 3 至 20 条，每条不超过 140 个字。每条只表达一个观点，并兼顾正反两方。"),
    )


class StatementForm(Form):
    text = TextAreaField(
        _l("您的观点"),
        [required(_l("请用一句话简要填写。")), at_most(rules.LONGEST)],
        description=_l("请用一句话表达一个观点，最多 140 个字。内容将匿名公开，提交后不可修改。"),
    )
    resident = StringField(
        _l("委托代为填写的居民"),
        [Optional(), at_most(80)],
        description=_l("请填写居民姓名或手机号，本次发言将登记为代办。"),
        filters=[to_half_width],
    )


class CounterForm(Form):
    """Form identifying the resident whom a community worker assists. The answers are submitted as separate fields."""

    resident = StringField(
        _l("委托表态的居民"),
        [required(_l("请填写居民信息。")), at_most(80)],
        description=_l("请填写居民姓名或手机号，本次发言将登记为代办。"),
        filters=[to_half_width],
    )


class ArgumentForm(Form):
    side = RadioField(
        _l("您的立场"),
        [require_choice()],
        choices=[SelectChoice(k, _l(v)) for k, v in rules.SIDES.items()],
    )
    text = TextAreaField(
        _l("理由"),
        [required(_l("请用一句话简要填写。")), at_most(rules.LONGEST)],
        description=_l("每条只写一个理由，最多 140 个字。内容公开时将显示您的称呼，提交后不可修改。"),
    )
    resident = StringField(
        _l("委托代为填写的居民"),
        [Optional(), at_most(80)],
        description=_l("请填写居民姓名或手机号，本次发言将登记为代办。"),
        filters=[to_half_width],
    )


class PickForm(Form):
    side = RadioField(
        _l("您的立场"),
        [require_choice()],
        choices=[SelectChoice(k, _l(v)) for k, v in rules.SIDES.items()],
    )
    text = TextAreaField(
        _l("评论摘录"),
        [required(_l("请保留一段原文。")), at_most(rules.LONGEST)],
        description=_l("只能删减，不能改写，最多 140 个字。"),
    )
