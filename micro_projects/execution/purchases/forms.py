"""Forms for recording a small purchase and claiming its receipts."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    FieldList,
    FormField,
    HiddenField,
    RadioField,
    StringField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import Optional

from micro_projects.community.files import exif
from micro_projects.community.files.forms import PhotoField
from micro_projects.disclosure.departures.rules import LONGEST_REASON
from micro_projects.execution.invoices.forms import InvoiceField, fill_empty_fields
from micro_projects.execution.project.forms import Deliver, EvidenceField
from micro_projects.execution.purchases.actions import Purchase
from micro_projects.execution.purchases.rules import AFTER_REPAIR, BEFORE_REPAIR, METHODS, Payee, Receipt
from micro_projects.execution.services_and_goods.forms import (
    MAX_ROWS,
    DeliverLines,
    FeedbackFields,
    Row,
    pad_rows,
)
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

SEE_INVOICE = "详见发票"  # zh only


class ReceiptRow(Row):
    """One invoice or receipt."""

    scan = InvoiceField(_l("发票或收据"))
    seller = StringField(_l("商家"), [required(), at_most(80), reject_personal_numbers])
    title = StringField(_l("购买内容"), [required(), at_most(80), reject_personal_numbers])
    amount = MoneyField(
        _l("金额"), [required()], description=_l("请按票面金额填写，即使超过批准金额也须如实填写。")
    )
    issued_on = DateField(_l("开票日期"), [required()])
    number = StringField(_l("票据号码"), [at_most(40)], filters=[to_half_width])
    share = MoneyField(_l("本项目分摊"), description=_l("仅在多个项目共用一张票据时填写。"))
    earlier = HiddenField()
    """The token of the scan in a returned claim, which is reused unless another is uploaded."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Build the row, marking the scan as required unless there is an earlier one."""
        super().__init__(*args, **kwargs)
        self.scan.flags.required = not self.earlier.data
        for field in (self.seller, self.title, self.amount, self.issued_on):
            field.render_kw = {"required": False}  # the invoice may supply them

    def validate_scan(self, field: InvoiceField) -> None:
        """Require a new or an earlier scan, and fill the empty fields, which are validated after it."""
        if not field.data and not self.earlier.data:
            raise ValidationError(_l("请附上这张票据。"))
        if read := field.contents:
            title = read.summarize_items(80) or SEE_INVOICE
            fill_empty_fields(
                self,
                seller=read.seller,
                title=title,
                amount=read.total,
                issued_on=read.issued_on,
                number=read.full_number,
            )


class ClaimReceipts(Form):
    """The receipts to be reimbursed."""

    receipts = FieldList(FormField(ReceiptRow), _l("票据"), max_entries=MAX_ROWS)
    early_reason = StringField(
        _l("立项前支出的原因"),
        [at_most(LONGEST_REASON), reject_personal_numbers],
        description=_l("请保留票据上的真实日期，所填原因将公开。"),
    )
    payee = RadioField(
        _l("由谁垫付，付给谁"),
        [Optional()],
        choices=[
            SelectChoice("claimant", _l("付给报销人（已垫付）")),
            SelectChoice("other", _l("付给其他垫付人（如召集人、财务、前任工作者或居民）")),
            SelectChoice("seller", _l("直接付给商家（未垫付，限一个商家）")),
        ],
        default="claimant",
    )
    payer_name = StringField(
        _l("垫付人姓名"), [at_most(80)], description=_l("请填写全名。居民的姓名只公开姓氏。")
    )
    payer_reason = StringField(
        _l("由其垫付的原因"),
        [at_most(LONGEST_REASON), reject_personal_numbers],
        description=_l("原因将公开，请勿写出居民的姓名。"),
    )
    seller_bank = StringField(_l("收款方的开户行"), [at_most(80)])
    seller_account = StringField(
        _l("收款方的账号"),
        [at_most(50)],
        description=_l("账号不公开，由财务另行核实；户名须为垫付人本人，或票据上的商家。"),
    )
    declared = BooleanField(
        _l("上述款项确用于本项目；商家与本人及提案人均无利害关系。"), [required(_l("请勾选确认。"))]
    )

    def __init__(self, **kwargs: Any) -> None:
        """Build the form with spare rows."""
        super().__init__(**kwargs)
        pad_rows(self.receipts)

    def validate_seller_account(self, field: StringField) -> None:
        """Reject an account that would be ignored, which would pay a claimant who advanced nothing."""
        if field.data and self.payee.data not in ("seller", "other"):
            raise ValidationError(_l("请选择付给商家或其他垫付人，或清空收款方的账号。"))

    def validate_payer_name(self, field: StringField) -> None:
        """Require a name if somebody else paid, and only then."""
        if bool(field.data) != (self.payee.data == "other"):
            raise ValidationError(_l("由他人垫付的，请选择“付给其他垫付人”并填写姓名；否则请留空。"))

    def read_payee(self) -> Payee:
        """Return whom the claim pays."""
        fields = (self.seller_bank, self.seller_account, self.payer_name, self.payer_reason)
        return Payee(self.payee.data == "seller", *(field.data or "" for field in fields))


class RecordPurchase(DeliverLines, ClaimReceipts):
    """What was bought, with photos and receipts."""

    done_on = None
    photo1 = EvidenceField(
        _l("现场照片"), [required()], description=_l("照片将公开，请避免拍到他人面部和门牌。")
    )
    photo2 = EvidenceField(_l("照片二"))
    photo3 = EvidenceField(_l("照片三"))

    def read_purchase(self, receipts: Sequence[Receipt]) -> Purchase:
        """Return what was entered, with its stored receipts."""
        fields = (self.photo1, self.photo2, self.photo3)
        photos = [(field.prepared, field.told) for field in fields if field.prepared]
        return Purchase("shop", self.text.data, self.read_lines(), photos, receipts, payee=self.read_payee())


class RecordActivity(RecordPurchase, FeedbackFields):
    """A service that staff ran or bought, with its participants' feedback."""

    method = RadioField(
        _l("办理方式"),
        [require_choice()],
        choices=[SelectChoice(key, _l(label)) for key, label in METHODS.items() if key != "repair"],
        default="self_run",
    )

    def read_purchase(self, receipts: Sequence[Receipt]) -> Purchase:
        """Add the method and the feedback."""
        return replace(
            super().read_purchase(receipts), method=self.method.data, feedback=self.read_feedback()
        )


class RepairReceiptRow(ReceiptRow):
    """A handyman's signed receipt, or a shop's for materials."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Word the row for a repair."""
        super().__init__(*args, **kwargs)
        self.seller.label.text = _l("维修人员或商家")
        self.title.label.text = _l("人工或材料")
        self.seller.description = _l(
            "此项将公开。凭维修人员签字的收据即可报销，维修人员无需开通账号或提供信用代码。"
        )


class RecordRepair(Deliver, ClaimReceipts):
    """A small repair, with photos before and after, and its receipts."""

    done_on = DateField(_l("实际完成日期"), [Optional()])
    before = PhotoField(
        _l(BEFORE_REPAIR),
        [
            required(
                _l(
                    "如未拍摄，可使用提案中的照片；如提案中也没有照片，则无法凭票报销，请联系街道专员改按合同办理。"
                )
            )
        ],
        description=_l("照片将公开，请避免拍到他人面部和门牌。"),
    )
    after = EvidenceField(
        _l(AFTER_REPAIR),
        [required()],
        description=_l("照片将公开，请尽量从同一角度拍摄。"),
        render_kw={"accept": PhotoField.accepts},
    )
    receipts = FieldList(FormField(RepairReceiptRow), _l("票据"), max_entries=MAX_ROWS)

    def read_purchase(self, receipts: Sequence[Receipt]) -> Purchase:
        """Return what was entered. The first photo may be as old as the proposal, so its time is not kept."""
        uploads = ((self.before.prepared, exif.NOTHING), (self.after.prepared, self.after.told))
        photos = [(photo, metadata) for photo, metadata in uploads if photo]
        return Purchase(
            "repair", self.text.data, (), photos, receipts, payee=self.read_payee(), done_on=self.done_on.data
        )


class AnnounceDate(Form):
    """The planned day of an activity or delivery."""

    planned_on = DateField(_l("预计活动或到货日期"), [required()])


class CoverOverrun(Form):
    """The officer's consent, on the acceptance form, to pay a small overrun."""

    cover_overrun = BooleanField(
        _l("同意从变更预备金补足超支部分"), description=_l("如不勾选，按批准金额报销。")
    )
