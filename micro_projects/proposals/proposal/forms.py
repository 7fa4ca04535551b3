"""Forms for proposals. Business rules are checked by the actions."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import lazy_pgettext
from wtforms import (
    IntegerField,
    RadioField,
    SelectField,
    StringField,
    SubmitField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import NumberRange, Optional

from micro_projects.community.files.forms import UploadField
from micro_projects.cycles.ruleset.definition import KINDS, Ruleset
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.spoken_money import parse_estimate
from micro_projects.proposals.proposal import text_fields
from micro_projects.proposals.proposal.grounds import LEGAL_GROUNDS, NEGATIVE_LIST, list_grounds
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, NEEDED, OPEN_TO_STAFF, Text
from micro_projects.web import sole_community
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import (
    Form,
    MoneyField,
    RealDayField,
    ValidationError,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)


def yes_no(yes: Any, no: Any) -> list[SelectChoice]:
    return [SelectChoice("yes", yes), SelectChoice("no", no)]


def offer_grounds(form: Any, pack: Ruleset) -> None:
    grounds = (SelectChoice(code, label) for code, label in list_grounds(pack).items())
    form.ground.choices = [form.ground.choices[0], *grounds]


class EstimateField(MoneyField):
    """A money field that also accepts amounts as people say them, such as 3万5."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.type = "MoneyField"

    def process_formdata(self, valuelist: list[str]) -> None:
        self.data = None
        if valuelist and str(valuelist[0]).strip():
            try:
                self.data = parse_estimate(str(valuelist[0]))
            except Refused as refused:
                raise ValueError(format_refusal(refused)) from refused


class _TextFieldsForm(Form):
    """Base form that receives a field for each text field of `Text`."""


for _name, _spec in FIELD_SPECS.items():
    _kind = TextAreaField if _spec.prose else StringField
    _first = required(_l("请填写标题。")) if _name == "title" else Optional()
    _field = _kind(
        _l(_spec.label), [_first, at_most(_spec.most)], description=_l(_spec.hint) if _spec.hint else ""
    )
    setattr(_TextFieldsForm, _name, _field)


class ProposalTextForm(_TextFieldsForm):
    kind = RadioField(
        _l("类别"),
        [Optional()],
        choices=[SelectChoice(code, _l(label)) for code, label in KINDS.items()],
        description=_l(
            "聘请人员提供服务请选“服务”，购买物品请选“货物”，需要施工请选“工程”。如不确定，请选最接近的一项。"
        ),
    )
    estimate = EstimateField(
        _l("预计费用"),
        [Optional()],
        description=_l("填写大致金额即可，街道将进行专业估价。"),
    )

    TEXTS = tuple(FIELD_SPECS)
    """The names of the text fields, in order."""
    NEEDED: tuple[str, ...] = NEEDED

    def leave_open(self, names: Collection[str]) -> None:
        """Stop requiring these fields, which staff will fill in."""
        self.NEEDED = tuple(name for name in NEEDED if name not in names)

    def complete(self) -> bool:
        """Add an error to each empty required field (P2); return whether all are filled."""
        empty = [self[name] for name in self.NEEDED if not self[name].data]
        for field in empty:
            field.errors = [*field.errors] or [_("请填写此项。")]
        return not empty

    def words(self) -> Text:
        values = {name: self[name].data or "" for name in (*self.TEXTS, "kind")}
        return Text(**values, estimate=self.estimate.data or ZERO)


class DraftForm(ProposalTextForm):
    """Form for a draft proposal; a worker can name the resident it is for."""

    resident = StringField(
        _l("委托填写的居民"),
        [Optional(), at_most(80)],
        description=_l("请填写居民姓名或手机号，本次发言将登记为代办。"),
        filters=[to_half_width],
    )
    handed_in_on = RealDayField(_l("收到日期"))
    organisation = StringField(_l("提案单位名称"), [Optional(), at_most(80), reject_personal_numbers])
    survey_answers = IntegerField(
        _l("需求调查回收答卷数"),
        [Optional(), NumberRange(0, 100_000, _l("请填写 0 到 100000 的整数。"))],
        description=_l("仅单位提出服务类提案时须填写，至少 50 份。"),
    )
    save = SubmitField(_l("保存草稿"))
    prices = SubmitField(_l("查看同类项目费用"))
    send = SubmitField(_l("提交提案"))
    go_on = SubmitField(_l("先预览"))

    NEEDED = tuple(name for name in ProposalTextForm.NEEDED if name not in OPEN_TO_STAFF)

    def sound(self) -> bool:
        """Validate the form; when continuing to submission, also require every field. Return whether it is valid."""
        valid = self.validate()
        return (not (self.go_on.data or self.send.data) or self.complete()) and valid


class SecondForm(Form):
    resident = StringField(
        _l("委托附议的居民"),
        [required(), at_most(80)],
        description=_l("请填写居民姓名或手机号，本次发言将登记为代办。"),
        filters=[to_half_width],
    )


class OpenFieldsForm(Form):
    """Base form for the category and estimate that an author left to staff."""

    kind = RadioField(
        _l("类别"),
        [Optional()],
        choices=[SelectChoice(code, _l(label)) for code, label in KINDS.items()],
        description=_l("提案人未填写，由工作人员补填。"),
    )
    estimate = EstimateField(_l("估算"), [Optional()], description=_l("提案人未填写，由工作人员补填。"))

    def get_filled(self) -> dict[str, Any]:
        return {"kind": self.kind.data or "", "estimate": self.estimate.data}


class PrepareForm(OpenFieldsForm):
    ground = SelectField(
        _l("可能适用的条款"),
        [Optional()],
        choices=[
            SelectChoice("", _l("未发现不符合条款的情形")),
            *(SelectChoice(code, _l(label)) for code, label in NEGATIVE_LIST.items()),
        ],
    )
    note = TextAreaField(_l("核对情况"), [required(), at_most(text_fields.LONGEST_TEXT)])


class ScreenForm(OpenFieldsForm):
    passed = RadioField(
        _l("初审结果"),
        [require_choice()],
        choices=yes_no(lazy_pgettext("screening", "通过"), _l("不通过")),
    )
    ground = SelectField(
        _l("不通过所依据的条款"),
        [Optional()],
        choices=[
            SelectChoice("", _l("（通过时无须选择）")),
            *(SelectChoice(code, _l(label)) for code, label in NEGATIVE_LIST.items()),
        ],
    )
    reason = TextAreaField(
        _l("理由"),
        [required(), at_most(text_fields.LONGEST_TEXT), reject_personal_numbers],
        description=_l(
            "请仅说明材料是否齐全、是否符合规定，不评价提案优劣。内容将公开，请勿填写个人姓名、电话、住址。"
        ),
    )
    decided_on = RealDayField(_l("初审日期"))

    def validate_ground(self, field: SelectField) -> None:
        if field.data and self.passed.data == "yes":
            raise ValidationError(_l("已选择不通过的依据，请将结果改为“不通过”，或清除所选依据。"))


class WithdrawForm(Form):
    happened_on = RealDayField(_l("提案人提出撤回的日期"))


class AppealForm(Form):
    text = TextAreaField(
        _l("申诉理由"),
        [required(), at_most(text_fields.LONGEST_TEXT), reject_personal_numbers],
        description=_l("内容将转交议事会成员并公开。"),
    )


class ApprovalMeetingForm(Form):
    """The meeting that decides on approval. A standalone council's approver decides alone, and is asked for none."""

    meeting_number = StringField(_l("会议文号"), [required(), at_most(80)])
    meeting_on = RealDayField(_l("开会日期"))
    document = UploadField(_l("附上会议决定"), [Optional()])

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Ask only for the day where there is no meeting, unless a number was sent anyway."""
        super().__init__(*args, **kwargs)
        if sole_community.get().standalone and not self.meeting_number.data:
            del self["meeting_number"]
            self.meeting_on.label.text = _l("审定日期")
            self.document.label.text = _l("附上书面决定")

    def read_meeting(self) -> tuple[str, date | None]:
        """Return the meeting's number, if there was one, and the day of the decision."""
        return self.data.get("meeting_number", ""), self.meeting_on.data


class DecisionForm(ApprovalMeetingForm):
    approved = RadioField(
        _l("决定"),
        [require_choice()],
        choices=yes_no(_l("审定立项"), _l("不予审定")),
    )
    ground = SelectField(
        _l("不予审定所依据的条款"),
        [Optional()],
        choices=[
            SelectChoice("", _l("（予以审定时无须选择）")),
            *(SelectChoice(code, _l(label)) for code, label in LEGAL_GROUNDS.items()),
        ],
    )
    reason = TextAreaField(
        _l("说明"),
        [Optional(), at_most(2000)],
        description=_l("不予审定须写明理由。内容将公开，请勿填写个人姓名、电话、住址。"),
    )

    def validate_ground(self, field: SelectField) -> None:
        if field.data and self.approved.data == "yes":
            raise ValidationError(
                _l("已选择依据条款，请在上方选择“不予审定”；如予以审定，请将条款改回“予以审定时无须选择”。")
            )


class PlainForm(Form):
    """A form without fields, for a single button."""


def fill_from(form: Any, words: Text) -> None:
    for name, value in read_text_values(words).items():
        form[name].data = value


def read_text_values(words: Text) -> dict[str, object]:
    values = {name: getattr(words, name) for name in (*ProposalTextForm.TEXTS, "kind")}
    return {**values, "estimate": words.estimate or None}
