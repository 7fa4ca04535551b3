"""Moderation forms. They validate input format only; business rules are in `review_actions`."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_babel import lazy_pgettext
from wtforms import RadioField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.deliberation.moderation import rules
from micro_projects.web.forms import Form, at_most, require_choice, required

_GROUNDS = [SelectChoice(code, _l(label)) for code, label in rules.GROUNDS.items()]


class ReportForm(Form):
    """Form for reporting a contribution."""

    ground = RadioField(_l("举报的理由"), [require_choice()], choices=_GROUNDS)
    text = TextAreaField(
        _l("具体说明"),
        [required(_l("请写一两句话。")), at_most(rules.LONGEST)],
        description=_l("哪句话有问题、为什么。只有处理的人看得到；不会告诉写的人是谁举报的。"),
    )


class DecideForm(Form):
    """Form for hiding or keeping a reported contribution."""

    outcome = RadioField(
        _l("处理结果"),
        [require_choice()],
        choices=[
            SelectChoice("keep", _l("保留，不隐藏")),
            SelectChoice("hide", lazy_pgettext("button", "隐藏")),
        ],
    )
    ground = RadioField(
        _l("隐藏的理由"), [Optional()], choices=_GROUNDS, description=_l("决定隐藏的必须选一个。")
    )
    reason = TextAreaField(
        _l("说明"),
        [required(_l("请写一两句话。")), at_most(rules.LONGEST)],
        id="decide-reason",
        description=_l("隐藏的，说明会公开；请不要重复发言里的内容，也不要写人名。"),
    )


class HideForm(Form):
    """Form for hiding a post at once."""

    ground = RadioField(_l("隐藏的理由"), [require_choice()], choices=_GROUNDS)
    reason = TextAreaField(
        _l("说明"),
        [required(_l("请写一两句话。")), at_most(rules.LONGEST)],
        description=_l("会公开；请不要重复发言里的内容，也不要写人名。"),
    )


class HoldPolicyForm(Form):
    """Form for the operator's choice of review before publication."""

    mode = RadioField(
        _l("居民和共建单位写的内容"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in rules.HOLD_MODES.items()],
    )
    word_list = TextAreaField(
        _l("词表"),
        [Optional(), at_most(rules.LONGEST_WORD_LIST)],
        description=_l("每行一个词，不公开。不分大小写和繁简体，夹着空格、标点也算。词表查不了照片。"),
    )


class AppealForm(Form):
    """Form for the author's appeal against hiding."""

    text = TextAreaField(
        _l("为什么应该恢复显示"),
        [required(_l("请写一两句话。")), at_most(rules.LONGEST)],
        description=_l("只有处理的人看得到；申诉只有一次。"),
    )


class DecideAppealForm(Form):
    """Form for upholding or rejecting an appeal."""

    upheld = RadioField(
        _l("申诉是否成立"),
        [require_choice()],
        choices=[SelectChoice("yes", _l("成立，恢复显示")), SelectChoice("no", _l("不成立，仍然隐藏"))],
    )
    reason = TextAreaField(
        _l("说明"),
        [required(_l("请写一两句话。")), at_most(rules.LONGEST)],
        id="appeal-reason",
        description=_l("会公开；请不要重复发言里的内容，也不要写人名。"),
    )


class AbridgeForm(Form):
    """Form for the passages that an author leaves out."""

    passages = TextAreaField(
        _l("要略去的语句"),
        [required(), at_most(rules.LONGEST_PASSAGES)],
        description=_l("请从原文复制要略去的语句，每行一处。"),
    )


class ReadForm(Form):
    """Form for the reason a staff member must give to view hidden text."""

    reason = TextAreaField(
        _l("查看理由"),
        [required(_l("请写一两句话。")), at_most(rules.LONGEST)],
        id="read-reason",
        description=_l("会留下记录，看过几次也会公开。"),
    )
