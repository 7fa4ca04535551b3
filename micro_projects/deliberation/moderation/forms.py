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
    ground = RadioField(_l("举报理由"), [require_choice()], choices=_GROUNDS)
    text = TextAreaField(
        _l("具体说明"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l("请指出有问题的语句并说明原因。所填内容仅处理人可见，您的身份不会透露给作者。"),
    )


class DecideForm(Form):
    outcome = RadioField(
        _l("处理结果"),
        [require_choice()],
        choices=[
            SelectChoice("keep", _l("保留，不隐藏")),
            SelectChoice("hide", lazy_pgettext("button", "隐藏")),
        ],
    )
    ground = RadioField(
        _l("隐藏理由"), [Optional()], choices=_GROUNDS, description=_l("如决定隐藏，须选择一项。")
    )
    reason = TextAreaField(
        _l("说明"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        id="decide-reason",
        description=_l("如决定隐藏，说明将公开，请勿复述发言内容或提及姓名。"),
    )


class HideForm(Form):
    ground = RadioField(_l("隐藏理由"), [require_choice()], choices=_GROUNDS)
    reason = TextAreaField(
        _l("说明"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l("说明将公开，请勿复述发言内容或提及姓名。"),
    )


class HoldPolicyForm(Form):
    mode = RadioField(
        _l("居民和共建单位发表的内容"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in rules.HOLD_MODES.items()],
    )
    word_list = TextAreaField(
        _l("敏感词表"),
        [Optional(), at_most(rules.LONGEST_WORD_LIST)],
        description=_l(
            "每行填写一个词，词表不公开。匹配时不区分大小写和繁简体，并忽略空格、标点。照片不在检查范围内。"
        ),
    )


class AppealForm(Form):
    text = TextAreaField(
        _l("申请恢复显示的理由"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l("内容仅处理人可见，您只能申诉一次。"),
    )


class DecideAppealForm(Form):
    upheld = RadioField(
        _l("申诉是否成立"),
        [require_choice()],
        choices=[SelectChoice("yes", _l("成立，恢复显示")), SelectChoice("no", _l("不成立，维持隐藏"))],
    )
    reason = TextAreaField(
        _l("说明"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        id="appeal-reason",
        description=_l("说明将公开，请勿复述发言内容或提及姓名。"),
    )


class AbridgeForm(Form):
    passages = TextAreaField(
        _l("需略去的语句"),
        [required(), at_most(rules.LONGEST_PASSAGES)],
        description=_l("请从原文复制要略去的语句，每行一处。"),
    )


class ReadForm(Form):
    reason = TextAreaField(
        _l("查看理由"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        id="read-reason",
        description=_l("查看操作将被记录，查看次数将公开。"),
    )
