"""Forms for mediation and legal advice. Browsers save no drafts of them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    HiddenField,
    RadioField,
    SelectMultipleField,
    StringField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.people.models import Person
from micro_projects.neighbourhood.mediation import rules
from micro_projects.web.forms import Form, ValidationError, at_most, require_choice, required

_TEXT_REQUIRED = _l("请填写内容，一两句话即可。")
_CONTACT = _l("您和对方的联系方式")
_CONTACT_HINT = _l("请填写称呼、电话或住址。仅调解员可见，对方无法查看。")


class ExclusionForm(Form):
    """A form whose content must not reach the office holder whom it is about."""

    excluded = SelectMultipleField(
        _l("需要回避的人员"),
        description=_l("请勾选与此事有关的人员，他们不会看到或得知您的申请。"),
        choices=[],
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
    )

    def __init__(self, *args: Any, holders: Sequence[Person] = (), **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._ids = {person.token: person.id for person in holders}
        self.excluded.choices = [SelectChoice(person.token, person.public_name) for person in holders]

    def read_excluded(self) -> list[int]:
        return [self._ids[token] for token in self.excluded.data or ()]


class Request(ExclusionForm):
    kind = RadioField(
        _l("纠纷或问题类型"),
        [require_choice()],
        choices=[SelectChoice(key, _l(word)) for key, word in rules.KINDS.items()],
    )
    text = TextAreaField(
        _l("事情经过和您的诉求"),
        [required(_TEXT_REQUIRED), at_most(rules.LONGEST)],
        description=_l("仅承办调解员可见；对方同意调解后也可查看。"),
    )
    consent = BooleanField(_l("我同意将申请转交调解员，由其联系对方"))
    contact = StringField(_CONTACT, [at_most(200)], description=_CONTACT_HINT)
    resident = HiddenField()

    def validate_contact(self, field: StringField) -> None:
        if self.consent.data and not field.data:
            raise ValidationError(_l("如需调解员联系对方，请填写双方的联系方式。"))
        if field.data and not self.consent.data:
            raise ValidationError(_l("如需调解员联系，请勾选上方的同意项；如不需要，请将此项留空。"))


class Consent(ExclusionForm):
    contact = StringField(_CONTACT, [required(), at_most(200)], description=_CONTACT_HINT)


class Invitation(Form):
    code = StringField(
        _l("邀请码"),
        [required(), at_most(40)],
        description=_l("请输入对方交给您的12位邀请码，不区分大小写，空格可省略。"),
    )
    willing = RadioField(
        _l("您是否愿意接受调解？"),
        [require_choice()],
        choices=[SelectChoice("yes", _l("愿意")), SelectChoice("no", _l("不愿意"))],
    )


class MessageForm(Form):
    text = TextAreaField(_l("您的留言"), [required(_TEXT_REQUIRED), at_most(rules.LONGEST)])


class MeetingForm(Form):
    text = StringField(_l("见面时间和地点"), [required(), at_most(200)])


class Agreement(Form):
    text = TextAreaField(
        _l("双方商定事项"),
        [required(_TEXT_REQUIRED), at_most(rules.LONGEST)],
        description=_l("请写明各方应履行的事项和标准，双方签署后生效。"),
    )
    until = DateField(_l("履行期限"), [required()], description=_l("到期后，将向双方确认履行情况。"))


class Failure(Form):
    text = TextAreaField(
        _l("调解未成功时的后续建议"),
        [required(_TEXT_REQUIRED), at_most(rules.LONGEST)],
        description=_l("例如：向街道司法所申请调解，或向法院起诉。"),
    )


class Question(ExclusionForm):
    text = TextAreaField(
        _l("您的问题"),
        [required(_TEXT_REQUIRED), at_most(rules.LONGEST)],
        description=_l("仅您和社区法律顾问可见。"),
    )


class Answer(Form):
    text = TextAreaField(_l("答复"), [required(_TEXT_REQUIRED), at_most(rules.LONGEST)])
