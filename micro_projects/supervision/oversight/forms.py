"""Forms for supervision and findings. Business rules are checked by the commands."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    DateTimeLocalField,
    IntegerField,
    RadioField,
    SelectField,
    SelectMultipleField,
    StringField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import NumberRange, Optional, Regexp
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.files.forms import AltField, PhotoField, TableField
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.findings.rules import ANY_HANDLER, OFFICES
from micro_projects.web.forms import (
    Form,
    MoneyField,
    RealDayField,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
)


class Consent(Form):
    declared = BooleanField(
        _l("本人与提案人、承接单位无亲属、雇佣或买卖关系，也未经手该项目。"),
        [required(_l("请确认您与项目无利害关系，否则不能报名。"))],
    )


class JoinPanel(Consent):
    declared = BooleanField(
        _l("如我经手过所分配的项目，或与其提案人、承接单位有亲属、雇佣或买卖关系，我将主动辞任。"),
        [required(_l("请勾选此项，承诺如有利害关系将主动辞任。"))],
    )


class NameStandIn(Form):
    person = RadioField(_l("代任人"), [required(_l("请从列表中选择。"))], coerce=int, validate_choice=False)
    agreed = BooleanField(
        _l("该成员已同意，并承诺回避与其有利害关系的项目。"), [required(_l("请先征得本人同意，再勾选。"))]
    )


class PrepareLot(Form):
    """The form that names the future public number that will seed the draw."""

    number_source = StringField(
        _l("公开号码的来源"),
        [required(), at_most(120), reject_personal_numbers],
        description=_l(
            "请填写任何人均可查证的来源，例如“福利彩票3D第2026123期开奖号码”或“3月20日议事会现场掷五次骰子”。"
        ),
    )
    number_due_at = DateTimeLocalField(
        _l("号码最早录入时间"),
        [required(_l("请填写日期和时间。"))],
        format=["%Y-%m-%dT%H:%M", "%Y-%m-%d %H:%M"],
        description=_l("请填写号码产生之后的时间，届时由两人分别录入。"),
    )
    planned_on = DateField(
        _l("预计活动或到货日期"), [Optional()], description=_l("该日期将公开，以便监督员到场，之后可修改。")
    )


class Visit(Form):
    visited_on = DateField(_l("查看日期"), [required(_l("请填写日期。"))])
    text = TextAreaField(
        _l("检查情况"),
        [at_most(3000), reject_personal_numbers],
        description=_l("如有不符合项，请写明位置和具体情况。"),
    )
    photo1 = PhotoField(_l("照片一"))
    alt1 = AltField(_l("照片一说明"), of="photo1")
    photo2 = PhotoField(_l("照片二"))
    alt2 = AltField(_l("照片二说明"), of="photo2")
    photo3 = PhotoField(_l("照片三"))
    alt3 = AltField(_l("照片三说明"), of="photo3")

    def found(self) -> dict[str, str]:
        return {item: self[item].data for item in rules.ALL_CHECKS if self[item].data}

    def photos(self) -> list[tuple[Any, str]]:
        pairs = ((self.photo1, self.alt1), (self.photo2, self.alt2), (self.photo3, self.alt3))
        return [(photo.prepared, alt.data) for photo, alt in pairs if photo.prepared]


for _item, _text in rules.ALL_CHECKS.items():
    setattr(
        Visit,
        _item,
        RadioField(
            _l(_text),
            [Optional()],
            choices=[SelectChoice(key, _l(word)) for key, word in rules.FOUND.items()],
            default="unseen",
        ),
    )


class OfflineSubmissionForm(Form):
    """The metadata of an offline submission: its idempotency key and when it was written."""

    key = StringField(validators=[Regexp(r"[0-9a-f]{32}\Z")])
    written_at = IntegerField(validators=[required(), NumberRange(0, 2**32)])
    """Unix time by the phone's clock."""

    @property
    def at(self) -> datetime:
        return datetime.fromtimestamp(self.written_at.data, UTC)


class Report(Form):
    looked = TextAreaField(_l("查看的内容"), [required(), at_most(300), reject_personal_numbers])
    good = TextAreaField(_l("做得好的方面"), [required(), at_most(300), reject_personal_numbers])
    wrong = TextAreaField(
        _l("不足之处"),
        [required(), at_most(300), reject_personal_numbers],
        description=_l("如未发现，可填写“未发现问题”。"),
    )


class AttachmentForm(Form):
    document1 = TableField(_l("附件%(n)d", n=1))
    document2 = TableField(_l("附件%(n)d", n=2))
    document3 = TableField(_l("附件%(n)d", n=3))

    @property
    def uploads(self) -> list[TableField]:
        return [self.document1, self.document2, self.document3]

    def list_documents(self) -> list[StoredUpload]:
        return [upload.prepared for upload in self.uploads if upload.prepared]


class Raise(AttachmentForm):
    severity = RadioField(_l("严重程度"), [require_choice()], choices=[])
    text = TextAreaField(
        _l("发现的问题"),
        [required(), at_most(3000), reject_personal_numbers],
        description=_l("请写明时间、地点、具体情况和整改建议。内容将公开，请勿填写他人姓名和电话。"),
    )
    photo = PhotoField(_l("照片"))
    alt = AltField(of="photo")
    amount = MoneyField(_l("应追回金额"))
    office = SelectField(_l("责任方"), default=ANY_HANDLER)
    others = SelectMultipleField(
        _l("其他须分别答复的责任方"),
        widget=ListWidget(prefix_label=False),
        option_widget=CheckboxInput(),
    )
    deadline = DateField(
        _l("整改期限"), [Optional()], description=_l("各方最迟须于该日答复。如不填写，将按严重程度确定期限。")
    )
    hold = BooleanField(
        _l("同时暂缓该项目的下一笔付款"),
        description=_l("责任方答复并经您复查办结后，付款自动恢复。如您逾期未复查，付款也会恢复。"),
    )

    def __init__(self, *args: Any, severities: tuple[str, ...], holds: bool, **kwargs: Any) -> None:
        """Offer a finding of one of `severities`. `holds` offers the option to suspend the project's next payment."""
        super().__init__(*args, **kwargs)
        self.severity.choices = [
            SelectChoice(
                key,
                _l(
                    "%(severity)s（%(n)d个工作日内书面答复）",
                    severity=_l(rules.SEVERITIES[key]),
                    n=rules.ANSWER_DAYS[key],
                ),
            )
            for key in severities
        ]
        self.office.choices = [SelectChoice(key, _l(label).capitalize()) for key, label in OFFICES.items()]
        self.others.choices = [choice for choice in self.office.choices if choice.value != ANY_HANDLER]
        if not holds:
            del self.hold


class Answer(AttachmentForm):
    office = SelectField(_l("所代表的责任方"), choices=[], validate_choice=False)
    text = TextAreaField(
        _l("书面答复"),
        [required(), at_most(3000), reject_personal_numbers],
        description=_l("请写明核查情况、整改措施和完成时间，内容将公开。"),
    )
    given_on = RealDayField(_l("实际答复日期"))
    photo = PhotoField(_l("整改后的照片"))
    alt = AltField(of="photo")


class RecoveryForm(Form):
    contract = SelectField(_l("退款单位"), [require_choice()], choices=[], coerce=int, validate_choice=False)
    amount = MoneyField(_l("到账金额"), [required()])
    received_on = RealDayField(_l("到账日期"))
    reference = StringField(
        _l("银行回单号"),
        [required(_l("请按银行回单填写。")), at_most(80)],
        description=_l("此项内容将公开。"),
    )


class Review(Form):
    outcome = RadioField(
        _l("复查结果"),
        [require_choice()],
        choices=[
            SelectChoice("close", _l("已整改，予以办结")),
            SelectChoice("send_back", _l("未整改到位，退回重新答复")),
        ],
    )
    given_on = RealDayField(_l("复查日期"), id="review-day")
    text = TextAreaField(
        _l("复查情况"),
        [at_most(3000), reject_personal_numbers],
        description=_l("如退回，请写明仍需整改之处。内容将公开。"),
    )


class Drop(Form):
    text = TextAreaField(
        _l("撤回原因"),
        [required(), at_most(1000), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )


def local(value: datetime, zone: Any) -> datetime:
    return value.replace(tzinfo=zone)
