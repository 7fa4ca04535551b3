"""The form for an award made elsewhere."""

from __future__ import annotations

from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    FieldList,
    FormField,
    IntegerField,
    RadioField,
    SelectField,
    StringField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import NumberRange

from micro_projects.community.files.forms import UploadField
from micro_projects.execution.contractors import rules as contractor_rules
from micro_projects.execution.contractors.rules import KINDS, PAYEE_KINDS, Registration
from micro_projects.execution.external_awards.rules import SOURCES, AwardRecord, Bid
from micro_projects.execution.project.refusals import WRONG_CREDIT_CODE
from micro_projects.execution.services_and_goods.forms import MAX_ROWS, Row, pad_rows
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.payee_codes import LOCAL_PREFIX
from micro_projects.kernel.refusal import Refused
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import (
    Form,
    MoneyField,
    ValidationError,
    at_most,
    reject_personal_numbers,
    require_choice,
    required,
    to_half_width,
)


class BidRow(Row):
    """A bidder and its price. The fields from `kind` on are for a bidder that is not yet in the register."""

    bidder = StringField(_l("单位名称或个人姓名"), [required(), at_most(80), reject_personal_numbers])
    amount = MoneyField(_l("报价"), [required()])
    won = BooleanField(_l("该单位中选"))
    kind = SelectField(
        _l("单位类别"),
        # The default is empty, so that an untouched row counts as blank.
        choices=[
            SelectChoice("" if kind == "company" else kind, _l(label))
            for kind, label in KINDS.items()
            if kind not in PAYEE_KINDS
        ],
        default="",
    )
    credit_code = StringField(
        _l("统一社会信用代码"),
        [at_most(40)],
        description=_l("个人无需填写；仅在街道备案的社区社会组织可不填。"),
        filters=[lambda typed: contractor_rules.credit_code(typed or "")],
    )
    owner = StringField(
        _l("法定代表人或负责人"),
        [at_most(40), reject_personal_numbers],
        description=_l("此项将公开。如报价方为个人，无需填写。"),
    )
    phone = StringField(
        _l("电话"), [at_most(30)], description=_l("单位电话将公开，个人电话不公开。"), filters=[to_half_width]
    )
    address = StringField(_l("地址"), [at_most(120)])

    def validate_credit_code(self, field: StringField) -> None:
        """Point out a mistyped code in its own row."""
        if field.data and not (
            field.data.startswith(LOCAL_PREFIX) or contractor_rules.is_credit_code(field.data)
        ):
            raise ValidationError(format_refusal(Refused(WRONG_CREDIT_CODE)))

    def read_bid(self) -> Bid:
        """Return the entered bid."""
        details = Registration(
            self.bidder.data,
            self.credit_code.data,
            self.address.data or "",
            self.phone.data or "",
            self.owner.data or "",
        )
        return Bid(details, self.kind.data or "company", self.amount.data or ZERO, self.won.data)


class RecordAward(Form):
    """Where and when the award was made, its bidders and the scan."""

    source = RadioField(
        _l("采购方式"),
        [require_choice()],
        choices=[SelectChoice(key, _l(label)) for key, label in SOURCES.items()],
    )
    awarded_on = DateField(_l("中选日期"), [required()])
    reference = StringField(
        _l("平台、供应商库或文件的名称和编号"),
        [at_most(120), reject_personal_numbers],
        description=_l("此项内容将公开。"),
    )
    scan = UploadField(
        _l("采购记录"),
        [required()],
        description=_l("请上传比价表、抽取记录或成交通知的照片或 PDF 文件。原件不公开，仅公开其校验值。"),
    )
    bids = FieldList(FormField(BidRow), _l("各单位报价"), max_entries=MAX_ROWS)
    days = IntegerField(_l("所需天数"), [required(), NumberRange(1, 730, _l("请填写1到730之间的天数。"))])
    reason = TextAreaField(
        _l("理由"),
        [at_most(1000), reject_personal_numbers],
        description=_l("如仅有一家报价、报价家数不足或未选最低价，须写明理由，理由将公开。"),
    )

    def __init__(self, **kwargs: Any) -> None:
        """Build the form with spare rows."""
        super().__init__(**kwargs)
        pad_rows(self.bids)

    def read_record(self, file_id: int | None) -> AwardRecord:
        """Return what was entered, with its stored scan."""
        return AwardRecord(
            source=self.source.data,
            awarded_on=self.awarded_on.data,
            reference=self.reference.data or "",
            bids=[row.form.read_bid() for row in self.bids if not row.form.is_blank()],
            days=self.days.data,
            reason=self.reason.data or "",
            file_id=file_id,
        )
