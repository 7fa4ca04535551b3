"""Forms for council sessions. They validate input format only."""

from __future__ import annotations

from datetime import datetime

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateTimeLocalField,
    HiddenField,
    IntegerField,
    StringField,
    SubmitField,
    TextAreaField,
)
from wtforms.validators import Optional

from micro_projects.deliberation.council.motions.vote_rules import Reduction
from micro_projects.deliberation.council.refusals import FOR_WHOM
from micro_projects.disclosure.departures.rules import LONGEST_REASON
from micro_projects.kernel.refusal import require
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import (
    Form,
    MoneyField,
    ValidationError,
    at_most,
    reject_personal_numbers,
    required,
    to_half_width,
)


class Convene(Form):
    starts_at = DateTimeLocalField(
        _l("开会时间"), [required()], format=["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"]
    )
    venue = StringField(
        _l("地点"), [required(), at_most(120)], description=_l("请写明具体房间，方便居民旁听。")
    )
    online = StringField(_l("线上或电话参会方式"), [at_most(200)], description=_l("不填则仅限现场参会。"))
    topics = TextAreaField(
        _l("其他议题"),
        [at_most(800)],
        description=_l("每行一项，成员可在会上就这些议题提出动议。"),
        render_kw={"rows": 3},
    )
    committee = BooleanField(_l("召开常务委员会会议（仅审议授权事项，结果向议事会报告）"))
    third = BooleanField(_l("连续两次人数不足后召开的第三次会议（由街道召集，过半数成员到会即可开会）"))
    submit = SubmitField(_l("通知开会"))

    def when(self) -> datetime:
        when: datetime = self.starts_at.data.replace(tzinfo=ZONE)
        return when

    def topic_lines(self) -> list[str]:
        return [line for line in (self.topics.data or "").splitlines() if line.strip()]


class Reason(Form):
    """Form for a single reason that will be published."""

    reason = StringField(_l("理由（将公开）"), [required(), at_most(200)])
    submit = SubmitField(_l("提交"))


class Recuse(Form):
    item = HiddenField()
    member = HiddenField()
    reason = StringField(_l("回避原因（选填，将公开）"), [at_most(120), reject_personal_numbers])
    submit = SubmitField(_l("登记回避"))


class OutOfTurn(Form):
    """Form for giving a member the floor; the reason is needed only if they are not next in order."""

    reason = StringField(_l("优先发言的理由（将公开）"), [at_most(120), reject_personal_numbers])


class Ruling(Form):
    reason = StringField(_l("裁定理由（将公开）"), [required(), at_most(120), reject_personal_numbers])


class SpeechSummaryForm(Form):
    said = TextAreaField(_l("发言要点（记入纪要，选填）"), [at_most(600), reject_personal_numbers])


class MoveSession(Form):
    starts_at = DateTimeLocalField(
        _l("新的开会时间"), [required()], format=["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"]
    )
    venue = StringField(_l("地点"), [required(), at_most(120)])
    online = StringField(_l("线上或电话参会方式"), [at_most(200)])
    reason = StringField(_l("理由（将公开）"), [required(), at_most(200)], id="move-reason")
    submit = SubmitField(_l("改期，并通知全体成员"))

    def when(self) -> datetime:
        when: datetime = self.starts_at.data.replace(tzinfo=ZONE)
        return when


class EarlyOpening(Form):
    reason = StringField(_l("提前开会的原因（将公开）"), [at_most(LONGEST_REASON), reject_personal_numbers])
    observers_here = BooleanField(_l("报名旁听的居民均已到场，或已同意提前开会"))


class ReductionForm(Form):
    """Form for funding fewer of the same things. Its fields are filled in together or not at all."""

    reduced_to = MoneyField(_l("缩减后的金额（元）"))
    reduced_scope = StringField(
        _l("缩减后的内容和数量（将公开）"),
        [at_most(200), reject_personal_numbers],
        description=_l("只能减少数量，不能改办其他事项。例如：灭火器10个。"),
    )
    reduced_reason = StringField(
        _l("缩减的原因（将公开）"), [at_most(LONGEST_REASON), reject_personal_numbers]
    )

    def validate_reduced_to(self, field: MoneyField) -> None:
        """Reject a reduction that is only partly filled in."""
        filled = (field.data is not None, self.reduced_scope.data, self.reduced_reason.data)
        if any(filled) and not all(filled) and not field.errors:
            raise ValidationError(_l("缩减数量的，须同时填写金额、内容和原因。"))

    def read_reduction(self) -> Reduction | None:
        if self.reduced_to.data is None:
            return None
        return Reduction(self.reduced_to.data.fen, self.reduced_scope.data, self.reduced_reason.data)


class Move(Form):
    """Form for the text of a motion, an amendment or a member's own topic."""

    text = TextAreaField(
        _l("动议内容"),
        [required(), at_most(400), reject_personal_numbers],
        description=_l("附议后内容不可修改。"),
        render_kw={"rows": 3},
    )
    submit = SubmitField(_l("提出动议"))


class AnnounceDrawForm(Form):
    """Form for announcing the source and time of the public number that seeds the draw of signers."""

    source = StringField(
        _l("公开号码来源"),
        [at_most(120), reject_personal_numbers],
        description=_l("不填则默认在会场当众掷骰子六次，依次记录点数；也可指定某期尚未开奖的彩票。"),
    )
    due_at = DateTimeLocalField(
        _l("公开号码产生时间"),
        [Optional()],
        format=["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"],
        description=_l("须晚于当前时间，不填则默认为五分钟后。"),
    )
    submit = SubmitField(_l("安排抽签"))

    def when(self) -> datetime | None:
        due_at: datetime | None = self.due_at.data
        return due_at.replace(tzinfo=ZONE) if due_at else None


class DrawNumberForm(Form):
    """Form for entering a random draw's public number, which two people each submit."""

    number = StringField(
        _l("公开号码"),
        [required(), at_most(64)],
        render_kw={"inputmode": "numeric", "autocomplete": "off"},
        filters=[to_half_width],
    )
    submit = SubmitField(_l("录入号码"))


class Suggest(Form):
    paragraph = IntegerField(_l("段落编号"), [required()])
    text = TextAreaField(
        _l("更正后的内容"), [required(), at_most(4000), reject_personal_numbers], render_kw={"rows": 8}
    )
    submit = SubmitField(_l("提出更正"))


class DecideSuggestion(Form):
    note = StringField(_l("说明（不采纳时必填，将公开）"), [at_most(200), reject_personal_numbers])


class OfficeDecision(Form):
    reason = TextAreaField(_l("理由（将公开）"), [required(), at_most(400)], render_kw={"rows": 3})


class PetitionForm(Form):
    by = HiddenField()
    topic = StringField(_l("会议议题"), [required(), at_most(120), reject_personal_numbers])
    entry = StringField(
        _l("居民姓名"),
        [at_most(40)],
        description=_l("仅在代办时填写。"),
        filters=[to_half_width],
    )
    submit = SubmitField(_l("发起并联署"))


class AssistedResidentForm(Form):
    """Form for the roll code of the resident whom a community worker is assisting."""

    by = HiddenField()
    entry = StringField(
        _l("居民姓名"),
        [at_most(40)],
        description=_l("如有重名，请在姓名后空一格，加上手机号。"),
        filters=[to_half_width],
    )

    def whom(self) -> str:
        """Return the assisted resident's roll code, or an empty string if the user acts for themselves."""
        code = (self.entry.data or "").strip()
        require(code or not self.entry.raw_data, FOR_WHOM)
        return code


class Supplement(Form):
    topics = TextAreaField(
        _l("其他议题"), [at_most(800)], description=_l("每行一项。"), render_kw={"rows": 3}
    )

    def topic_lines(self) -> list[str]:
        return [line for line in (self.topics.data or "").splitlines() if line.strip()]
