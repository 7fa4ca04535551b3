"""Forms for service requests. Business rules are checked by the actions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    HiddenField,
    RadioField,
    SelectField,
    StringField,
    SubmitField,
    TextAreaField,
)
from wtforms.fields import SelectChoice

from micro_projects.community.files.forms import AltField, PhotoField
from micro_projects.neighbourhood.service_requests import rules
from micro_projects.neighbourhood.service_requests.actions import GuestReporter
from micro_projects.web.forms import Form, RealDayField, ValidationError, at_most, require_choice, required


def choices(named: Iterable[tuple[str, str]]) -> list[SelectChoice]:
    """Put a blank option first, so that nothing is preselected for an irreversible step."""
    return [SelectChoice("", _l("请选择")), *(SelectChoice(value, name) for value, name in named)]


class Report(Form):
    topic = RadioField(
        _l("问题类型"),
        [require_choice()],
        description=_l("如随时可能有人受伤，请先拨打 110、120 或社区电话。"),
        choices=[SelectChoice(key, _l(word)) for key, word in rules.TOPICS.items()],
    )
    text = TextAreaField(
        _l("问题描述"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l("请写明位置和具体情况。内容将公开，请勿填写姓名、电话和门牌号。"),
    )
    photo = PhotoField(_l("照片"), description=_l("照片将公开，请勿拍到人脸和门牌号。"))
    resident = HiddenField()
    """The roll entry of the resident being assisted at the counter."""
    helping = BooleanField(_l("在窗口代居民填写（代办）"))
    name = StringField(_l("您的称呼"), [at_most(60)])
    contact = StringField(_l("电话或其他联系方式"), [at_most(100)])

    def __init__(self, *args: Any, signed_in: bool, worker: bool, **kwargs: Any) -> None:
        """Only a `worker` can report for someone; other `signed_in` users give no name or contact."""
        super().__init__(*args, **kwargs)
        if not worker:
            del self.helping, self.resident
        if signed_in and not worker:
            del self.name, self.contact

    def validate_helping(self, field: BooleanField) -> None:
        if (self.name.data or self.contact.data) and not (field.data or self.resident.data):
            raise ValidationError(
                _l("如所填称呼或电话属于其他居民，请勾选此项；如为您本人反映，请清空这两栏。")
            )

    def stranger(self, signed_in: bool) -> GuestReporter | None:
        """Return the reporter's name and contact details, or None if the signed-in user is the reporter."""
        if signed_in and not ("helping" in self and self.helping.data):
            return None
        return GuestReporter(self.name.data or "", self.contact.data or "")


class ProjectReport(Report):
    found_on = RealDayField(_l("发现日期"))


class TrackingCodeForm(Form):
    code = StringField(
        _l("查询码"),
        [required(_l("请输入反映问题时获得的查询码。")), at_most(40)],
        description=_l("请输入提交成功后显示的12位查询码，不区分大小写，空格可省略。"),
    )


class Answer(Form):
    text = TextAreaField(
        _l("答复"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        id="answer-text",
        description=_l("请写明办理情况；如无法办理，请说明原因。内容将公开。"),
    )
    done_on = RealDayField(_l("实际完成日期"))
    photo = PhotoField(_l("处理后的照片"))
    alt = AltField(of="photo")
    progress = SubmitField(_l("仍在办理，发布进展"))


class Reason(Form):
    text = TextAreaField(
        _l("理由"),
        [required(_l("请填写内容，一两句话即可。")), at_most(rules.LONGEST)],
        description=_l("此项内容将公开。"),
    )


class Reply(Form):
    """The reporter's reply. Ask whether the problem is solved; between the two questions, only offer reopening."""

    solved = RadioField(
        _l("问题是否已解决？"),
        [require_choice()],
        choices=[SelectChoice("yes", _l("解决了")), SelectChoice("no", _l("还没有解决"))],
    )
    text = TextAreaField(
        _l("仍未解决的问题"),
        [at_most(rules.LONGEST)],
        id="reply-text",
        description=_l("如未解决，请简要说明。内容将公开，请勿填写姓名、电话和门牌号。"),
    )

    def __init__(self, *args: Any, asked: int, open_: bool, **kwargs: Any) -> None:
        """Build the form in which a service request's reporter says whether it is solved.

        `asked` counts how often they were asked; the second time is a follow-up question. Before that, the question
        is omitted unless `open_` (the request awaits their reply).
        """
        super().__init__(*args, **kwargs)
        self._yes: bool = self.solved.data == "yes"
        if asked > 1:
            self.solved.label.text = _l("问题处理后，目前是否仍然正常？")
        elif not open_:
            del self.solved

    @property
    def yes(self) -> bool:
        """Whether the reporter answered "solved", even from an outdated page."""
        return self._yes


class Join(Form):
    other = SelectField(_l("与之重复的事项"), [require_choice()], choices=[])

    def __init__(self, *args: Any, others: Sequence[tuple[str, str]], **kwargs: Any) -> None:
        """Build the form for merging a service request into one of `others`, given as (code, text) pairs."""
        super().__init__(*args, **kwargs)
        self.other.choices = choices((code, f"{code} {text[:40]}") for code, text in others)
