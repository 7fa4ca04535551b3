"""Forms for forums. They validate input format only."""

from __future__ import annotations

from datetime import datetime

from flask_babel import lazy_gettext as _l
from wtforms import (
    DateTimeLocalField,
    IntegerField,
    RadioField,
    SelectField,
    SelectMultipleField,
    StringField,
    TextAreaField,
    widgets,
)
from wtforms.fields import SelectChoice
from wtforms.validators import InputRequired, NumberRange, Optional

from micro_projects.deliberation.forums import rules
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import (
    Form,
    at_most,
    capitals,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)

MOMENT = ["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"]


def _build_choices(table: dict[str, str]) -> list[SelectChoice]:
    return [SelectChoice(key, _l(label)) for key, label in table.items()]


class Call(Form):
    form = RadioField(
        _l("形式"),
        [require_choice()],
        choices=[
            SelectChoice(key, _l("%(form)s：%(topic)s", form=_l(label), topic=_l(rules.WHAT[key])))
            for key, label in rules.FORMS.items()
        ],
    )
    topic = StringField(
        _l("协商议题"), [required(), at_most(120)], description=_l("请用一句通俗易懂的话概括。")
    )
    about = StringField(
        _l("相关提案（编号）"), [at_most(40)], description=_l("如不涉及提案，无需填写。"), filters=[capitals]
    )
    starts_at = DateTimeLocalField(_l("时间"), [required()], format=MOMENT)
    venue = StringField(_l("地点"), [required(), at_most(120)])
    online = StringField(_l("线上参加方式"), [at_most(200)])
    method = TextAreaField(
        _l("协商流程"),
        [required(), at_most(600)],
        description=_l("请说明发言顺序、每人发言时长和记录方式。"),
        render_kw={"rows": 3},
    )
    host = StringField(
        _l("主持人"), [required(), at_most(60)], description=_l("请填写姓名和身份，此项将公开。")
    )
    notes = StringField(_l("记录人"), [required(), at_most(60)])
    experts = TextAreaField(
        _l("专业人员和情况介绍人员"), [at_most(400)], description=_l("每行一位。"), render_kw={"rows": 2}
    )
    chosen = RadioField(_l("参加人产生方式"), [require_choice()], choices=_build_choices(rules.CHOSEN))
    places = IntegerField(_l("名额"), [Optional()], default=20)
    dimensions = SelectMultipleField(
        _l("抽签名额分配依据"),
        choices=_build_choices(rules.DIMENSIONS),
        description=_l("仅用于抽签，按各类居民在名册中的占比分配名额。"),
        option_widget=widgets.CheckboxInput(),
        widget=widgets.ListWidget(prefix_label=False),
    )
    invited = TextAreaField(
        _l("邀请对象及理由"),
        [at_most(2000)],
        description=_l("仅采用邀请方式时填写，每行一位，例如“物业公司：负责电梯管理”。名单和理由将公开。"),
        render_kw={"rows": 4},
    )
    responsible = SelectField(_l("反馈责任方"), choices=_build_choices(rules.RESPONSIBLE))

    def when(self) -> datetime:
        when: datetime = self.starts_at.data.replace(tzinfo=ZONE)
        return when

    def parts(self) -> list[tuple[str, str]]:
        """Return (role, name) for the host, the note-taker and each expert entered."""
        organisers = [("moderator", self.host.data), ("notes", self.notes.data)]
        return [*organisers, *(("expert", line) for line in _split_lines(self.experts.data))]

    def invitations(self) -> list[tuple[str, str]]:
        """Parse the invitee lines, each ``name: reason``, into (name, reason) pairs."""
        split = (
            line.replace(":", "：", 1).partition("：") for line in _split_lines(self.invited.data)
        )  # zh only
        return [(name.strip(), reason.strip()) for name, _, reason in split]


def _split_lines(text: str | None) -> list[str]:
    return [line.strip() for line in (text or "").splitlines() if line.strip()]


class HeldForumForm(Form):
    """What happened at a forum that nobody opened here."""

    starts_at = DateTimeLocalField(_l("实际开始时间"), [required()], format=MOMENT)
    venue = StringField(_l("地点"), [required(), at_most(120), reject_personal_numbers])
    attendance = IntegerField(_l("到场人数"), [InputRequired(_l("请填写到场人数。")), NumberRange(1, 10_000)])
    points = TextAreaField(
        _l("居民提出的意见"),
        [at_most(4000), reject_personal_numbers],
        description=_l("每行一条，不写姓名。意见将公开，并须逐条反馈。"),
        render_kw={"rows": 5},
    )

    def read_points(self) -> list[str]:
        return _split_lines(self.points.data)


class UnannouncedForumForm(HeldForumForm):
    form = RadioField(
        _l("形式"),
        [require_choice()],
        choices=_build_choices({key: rules.FORMS[key] for key in rules.UNANNOUNCED_FORMS}),
        default="talk",
        description=_l("院坝会、座谈会请选恳谈会。听证会须事先在本站通知。"),
    )
    topic = StringField(_l("协商议题"), [required(), at_most(120), reject_personal_numbers])
    host = StringField(
        _l("主持人"), [required(), at_most(60)], description=_l("请填写姓名和身份，此项将公开。")
    )
    responsible = SelectField(_l("反馈责任方"), choices=_build_choices(rules.RESPONSIBLE), default="worker")


class SignUp(Form):
    why = StringField(
        _l("该事项对您的直接影响"), [at_most(200)], description=_l("例如“住在施工楼栋”，工作人员将予以核实。")
    )
    entry = StringField(
        _l("居民姓名"),
        [at_most(40)],
        description=_l("在窗口代办时填写，本人报名无需填写。"),
        filters=[to_half_width],
    )


class AnnounceDrawForm(Form):
    """Form for announcing the source and time of the public number that seeds the draw of participants."""

    source = StringField(
        _l("公开号码来源"),
        [required(), at_most(120), reject_personal_numbers],
        description=_l("例如：某期尚未开奖的彩票号码，或在居委会当众掷六次骰子所得的点数。"),
    )
    due_at = DateTimeLocalField(_l("公开号码产生时间"), [required()], format=MOMENT)

    def when(self) -> datetime:
        when: datetime = self.due_at.data.replace(tzinfo=ZONE)
        return when


class Note(Form):
    text = TextAreaField(
        _l("意见"), [required(), at_most(400), reject_personal_numbers], render_kw={"rows": 3}
    )
    voice = RadioField(_l("意见提出方"), [require_choice()], choices=_build_choices(rules.VOICES))
    name = StringField(
        _l("姓名"),
        [at_most(40), reject_personal_numbers],
        description=_l("仅在本人同意署名时填写，姓名将公开。"),
    )


class Reason(Form):
    reason = StringField(_l("理由（将公开）"), [required(), at_most(200)])
