"""Forms for comments, questions and answers. They validate input format only."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_babel import lazy_pgettext
from wtforms import RadioField, StringField, TextAreaField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.community.files.forms import PhotoField
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.comments import rules as comment_rules
from micro_projects.deliberation.discussion.questions import rules as question_rules
from micro_projects.web.forms import Form, at_most, require_choice, required, to_half_width

_FOR_WHOM = _l("请填写居民姓名或手机号，本次发言将登记为代办。")

STANCE_LABELS = {code: _l(label) for code, label in comment_rules.STANCES.items()} | {
    "for": lazy_pgettext("stance", "赞成"),
    "against": lazy_pgettext("stance", "反对"),
}
"""In English a comment is for or against, whereas a vote is yes or no."""
ASKING = "ask-"
"""Prefix that marks a `CommentOrQuestionForm.stance` choice as a question to the role that follows it."""


class CommentOrQuestionForm(Form):
    """Combined form for posting a comment, with an optional stance, or a question to a role that must answer."""

    stance = RadioField(
        _l("发言类型"),
        [Optional()],
        choices=[
            *(SelectChoice(code, STANCE_LABELS[code]) for code in comment_rules.OFFERED),
            *(SelectChoice(ASKING + code, _l(label)) for code, label in question_rules.ASKING.items()),
        ],
        default="",
        validate_choice=False,  # the command validates; API clients may send retired choices
        description=_l("您的提问将在规定期限内得到公开答复。答复前，页面会显示已等待的天数。"),
    )
    text = TextAreaField(
        _l("发言内容"),
        [required(_l("请填写内容，一两句话即可。")), at_most(comment_rules.LONGEST)],
        description=_l(
            "内容将公开，请勿填写个人电话、住址或证件号码。评论发表后十分钟内可修改，提问不可修改。"
        ),
    )
    photo = PhotoField(_l("照片"), description=_l("照片将公开，请勿拍到人脸和门牌号。"))
    resident = StringField(
        _l("委托发言的居民"), [Optional(), at_most(80)], description=_FOR_WHOM, filters=[to_half_width]
    )

    def drop_questions(self) -> None:
        """Offer only comments: questions bind staff to a deadline, and belong to deliberation."""
        self.stance.choices = [SelectChoice(code, STANCE_LABELS[code]) for code in comment_rules.OFFERED]
        self.stance.description = ""

    def drop_committee(self) -> None:
        self.drop_role("committee")

    def drop_role(self, role: str) -> None:
        self.stance.choices = [choice for choice in self.stance.choices if choice.value != ASKING + role]

    @property
    def asks(self) -> str:
        """The role that the question is addressed to, or an empty string for a comment."""
        stance: str = self.stance.data or ""
        return stance.removeprefix(ASKING) if stance.startswith(ASKING) else ""


class ReplyForm(Form):
    text = TextAreaField(
        _l("您的回复"),
        [required(_l("请填写内容，一两句话即可。")), at_most(comment_rules.LONGEST)],
        description=_l("内容将公开，请就事论事，勿填写个人电话、住址或证件号码。"),
    )
    resident = StringField(
        _l("委托回复的居民"), [Optional(), at_most(80)], description=_FOR_WHOM, filters=[to_half_width]
    )


class RevisionForm(Form):
    text = TextAreaField(
        _l("发言内容"), [required(_l("请填写内容，一两句话即可。")), at_most(comment_rules.LONGEST)]
    )


class QuestionForm(Form):
    """Question-only form, for API clients. The web page uses `CommentOrQuestionForm`."""

    to_role = RadioField(
        _l("提问对象"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in question_rules.ROLES_ASKED.items()],
        default="worker",
    )
    question = TextAreaField(
        _l("您的问题"), [required(_l("请填写内容，一两句话即可。")), at_most(comment_rules.LONGEST)]
    )
    resident = StringField(
        _l("委托提问的居民"), [Optional(), at_most(80)], description=_FOR_WHOM, filters=[to_half_width]
    )


class AnswerForm(Form):
    text = TextAreaField(
        _l("答复"),
        [required(), at_most(rules.LONGEST_ANSWER)],
        description=_l("答复将署名公开，提交后不可修改。"),
    )
