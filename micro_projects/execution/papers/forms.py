"""The form for any number of papers. A paper that was left as it was offered is ignored."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from decimal import Decimal
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel.speaklater import LazyString
from wtforms import (
    BooleanField,
    DateField,
    DecimalField,
    Field,
    FieldList,
    FormField,
    HiddenField,
    IntegerField,
    RadioField,
    SelectChoice,
    SelectField,
    SelectMultipleField,
    StringField,
    TextAreaField,
)
from wtforms.validators import NumberRange, Optional, ValidationError
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.photos_field import PhotosField
from micro_projects.community.files.uploads import prepare
from micro_projects.community.people import queries as people_queries
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.money.invoices.forms import InvoiceField, fill_empty_fields
from micro_projects.execution.money.invoices.identity import is_same_number
from micro_projects.execution.money.invoices.uploads import prepare_invoice
from micro_projects.execution.papers import refusals, rules
from micro_projects.execution.papers.fields import ENCLOSURES, LAYOUTS
from micro_projects.execution.papers.models import Paper, PaperLine, PaperSigner
from micro_projects.kernel import pii
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web import context
from micro_projects.web.errors import format_refusal
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, MoneyField, at_most, iter_errors, reject_personal_numbers

MOST_LINES = 40
_SHARES = ("retention_share", "daily_penalty_share")
_PREFILLED = ("party", "payer", "amount")
_COLUMNS = (
    *("day", "party", "amount", "withheld", "penalty", "payer", "document_number", "text", "changes_scope"),
    *("until", "in_use_on", "maintainer", "warranty_months", "repair_days", "finding_id", "is_partial"),
)
"""The fields that are stored as they are."""
_NAME_SEPARATOR = re.compile(r"[、,，;；/]|(?<=[^\x00-\xff]{2})\s+")  # zh only
"""Punctuation, or a space that is not inside a name such as "Li Ming"."""


def _build_text_field(label: LazyString, length: int = 60, **options: Any) -> StringField:
    return StringField(label, [at_most(length)], default="", **options)


def _build_money_field(label: LazyString, **options: Any) -> MoneyField:
    return MoneyField(label, [Optional(), _reject_negative], **options)


def _reject_negative(_form: Form, field: Field) -> None:
    if field.data and field.data < ZERO:
        raise ValidationError(_("请填写大于零的数字。"))


def _build_share_field(label: LazyString) -> DecimalField:
    return DecimalField(label, [Optional(), NumberRange(0, 100), _require_basis_points], places=None)


def _require_basis_points(_form: Form, field: Field) -> None:
    if field.data and not field.errors and field.data * 100 % 1:
        raise ValidationError(_("最多保留两位小数。"))


def _build_checkboxes(label: LazyString) -> SelectMultipleField:
    widgets = {"widget": ListWidget(prefix_label=False), "option_widget": CheckboxInput()}
    return SelectMultipleField(label, coerce=int, choices=[], **widgets)


def _is_filled(field: Field) -> bool:
    return bool(field.data) or any(isinstance(raw, str) and raw.strip() for raw in field.raw_data or ())


def _require(*fields: Field) -> None:
    for field in fields:
        if field.data in (None, "") and not field.errors:
            field.errors = [_("请选择一项。") if isinstance(field, RadioField) else _("请填写此项。")]


def _reject_private_numbers(form: Form) -> None:
    for field in form:
        is_typed = isinstance(field, StringField | MoneyField) and not isinstance(field, HiddenField)
        text = field.data.plain() if isinstance(field.data, Money) else field.data
        if is_typed and not field.errors and (found := pii.numbers(text or "")):
            field.errors = [format_refusal(Refused(refusals.PRIVATE_NUMBER, number=pii.shorten(found[0])))]


class _Part(Form):
    class Meta(Form.Meta):
        csrf = False


class ScansField(PhotosField):
    """Private photos and documents, which need no warning about faces."""


class LineForm(_Part):
    """A losing quotation, which has only the first two fields, or a receipt."""

    seller = _build_text_field(_l("名称"))
    amount = _build_money_field(_l("金额"))
    day = DateField(_l("开票日期"), [Optional()])
    invoice_number = _build_text_field(_l("票据号码"), 40)
    share = _build_money_field(_l("本项目分摊"), description=_l("与其他项目合用一张票据时才填。"))

    @property
    def is_used(self) -> bool:
        return any(map(_is_filled, self))


class PaperForm(_Part):
    """One paper. It has every kind's fields until `adapt` removes the others."""

    paper_id = HiddenField()
    """The draft that it edits."""
    shown = HiddenField()
    """That draft's version, or else the values with which it was prefilled."""
    scans = ScansField(_l("照片或扫描件"), limit=20)
    kept_scans = _build_checkboxes(_l("已上传的文件"))
    day = DateField(_l("日期"), [Optional()])
    party = _build_text_field(_l("名称"))
    amount = _build_money_field(_l("金额"))
    is_reduction = BooleanField(_l("这是减少的金额"))
    withheld = _build_money_field(_l("另外暂扣的质保金"))
    penalty = _build_money_field(_l("已扣除的违约金"))
    payer = _build_text_field(_l("付款单位"))
    document_number = _build_text_field(_l("单据编号"))
    text = TextAreaField(_l("说明"), [at_most(500)], default="")
    is_passed = RadioField(
        _l("结果"), [Optional()], choices=[SelectChoice("yes", _l("合格")), SelectChoice("no", _l("不合格"))]
    )
    changes_scope = BooleanField(_l("改变了议定的实施内容"))
    is_partial = BooleanField(_l("这一批之后仍有未完成或未交付的"))
    until = DateField(_l("截止日期"), [Optional()])
    in_use_on = DateField(_l("启用日期"), [Optional()], description=_l("与验收日期不同时才填。"))
    maintainer = _build_text_field(_l("管养单位"))
    retention_share = _build_share_field(_l("质保金比例（％）"))
    daily_penalty_share = _build_share_field(_l("每逾期一天的违约金比例（％）"))
    warranty_months = IntegerField(_l("质保期（月）"), [Optional(), NumberRange(0, 600)])
    repair_days = IntegerField(_l("修复时限（天）"), [Optional(), NumberRange(1, 365)])
    finding_id = SelectField(_l("对应的发现事项"), [Optional()], coerce=lambda key: int(key) if key else None)
    lines = FieldList(FormField(LineForm), _l("发票或收据"), max_entries=MOST_LINES)
    signers = _build_checkboxes(_l("谁在单据上签了字"))
    outsiders = _build_text_field(_l("其他签字人"), 200, description=_l("姓名之间用顿号或逗号隔开。"))

    is_printed = False
    """Whether it is being filled in to be printed, so that nobody has signed it yet."""

    def adapt(self, kind: str, key: str, findings: Mapping[int, str], signers: Mapping[int, str]) -> None:
        """Keep the fields of this kind of paper, under its labels."""
        self.kind, self.key, self.layout = kind, key, LAYOUTS[kind]
        self.signer_ids = list(signers)
        asked = {"paper_id", "shown", "scans", "kept_scans", "day"}
        asked |= {*self.layout.needed, *self.layout.usual, *self.layout.folded}
        asked |= set() if kind == "award_notice" else {"signers", "outsiders"}
        self.finding_id.choices = [SelectChoice("", _("无"))]
        self.finding_id.choices += [SelectChoice(str(key), code) for key, code in findings.items()]
        self.signers.choices = [SelectChoice(str(key), label) for key, label in signers.items()]
        self.signers.validate_choice = self.kept_scans.validate_choice = False
        for name in [field.short_name for field in self]:
            if name not in asked or (name == "finding_id" and not findings):
                del self[name]
        for name, label in self.layout.labels.items():
            self[name].label.text = _(label)
        for name in ("scans", "day", *self.layout.needed):
            self[name].flags.required = True
        is_invoiced = kind in rules.SPENDING
        self.scans.prepares = prepare_invoice if is_invoiced else prepare
        self.scans.render_kw = {"accept": InvoiceField.accepts if is_invoiced else "image/*,application/pdf"}
        while "lines" in self and len(self.lines) < self.layout.rows:
            self.lines.append_entry()

    @property
    def prefilled(self) -> str:
        return "|".join(str(self[name].data or "") for name in _PREFILLED if name in self)

    @property
    def is_used(self) -> bool:
        """Whether it is a draft, or anything was typed or uploaded."""
        if self.paper_id.data or self.scans.uploads or self.scans.errors or self._list_rows():
            return True
        if self.is_printed:
            return True
        typed = (field for field in self if field.short_name not in (*_PREFILLED, "shown", "scans", "lines"))
        is_retyped = self.prefilled.strip("|") and self.prefilled != self.shown.data
        has_bad_amount = "amount" in self and self.amount.process_errors
        return bool(is_retyped or has_bad_amount) or any(map(_is_filled, typed))

    def has_input(self, names: Sequence[str]) -> bool:
        return any(
            self._list_rows() if name == "lines" else self[name].data or self[name].errors for name in names
        )

    def list_labels(self, names: Sequence[str]) -> list[str]:
        return [str(self[name].label.text) for name in names]

    def _list_rows(self) -> list[LineForm]:
        return [entry.form for entry in self.lines if entry.form.is_used] if "lines" in self else []

    def copy_signers(self, other: PaperForm) -> None:
        """Take another paper's signers. One who is not offered for this project is kept by name."""
        self.signers.data = [key for key in other.signers.data or () if key in other.signer_ids]
        strangers = [key for key in self.signers.data if key not in self.signer_ids]
        names = [*people_queries.names(strangers).values(), other.outsiders.data]
        self.outsiders.data = ", ".join(filter(None, names))

    def fill_from_invoices(self) -> None:
        """Add a row for each newly uploaded invoice that could be read."""
        for upload in self.scans.uploads:
            read = None if upload.photo.came_back else load_contents(upload.photo.invoice_reading)
            if read is None:
                continue
            rows = [entry.form for entry in self.lines]
            rows = [
                row for row in rows if is_same_number(row.invoice_number.data or "", read.full_number)
            ] or [row for row in rows if not row.is_used]
            if rows or len(self.lines) < MOST_LINES:
                values = {"seller": read.seller, "amount": read.total, "day": read.issued_on}
                row = rows[0] if rows else self.lines.append_entry().form
                fill_empty_fields(row, **values, invoice_number=read.full_number)

    def fill_from_rows(self) -> None:
        """Take a missing amount or payee from the receipts, and an only invoice's amount from the payment."""
        kept_back = Money.sum(self[name].data or ZERO for name in ("withheld", "penalty") if name in self)
        if self.kind == "payment" and self.amount.data and len(rows := self._list_rows()) == 1:
            fill_empty_fields(rows[0], amount=self.amount.data + kept_back)
        sums = [row.share.data or row.amount.data or ZERO for row in self._list_rows()]
        if sums and all(sums):
            fill_empty_fields(self, amount=max(Money.sum(sums) - kept_back, ZERO))
        if sums and self.kind == "payment":
            fill_empty_fields(self, party=self._list_rows()[0].seller.data)

    def check(self, *, is_draft: bool) -> bool:
        """Report what is missing or private, after `validate` has checked the formats and invoices were read."""
        for form in (self, *self._list_rows()):
            _reject_private_numbers(form)
        for row in self._list_rows():
            _require(row.amount, *([row.seller] if self.kind == "comparison" else []))
        if self.is_printed:
            _require(*(self[name] for name in self.layout.needed if name != "is_passed"))
        if not is_draft:
            _require(*(self[name] for name in ("day", *self.layout.needed)))
            enclosed = {key for key, file in self.files.items() if file.alt in ENCLOSURES.values()}
            if not (self.scans.uploads or {*(self.kept_scans.data or ())} - enclosed or self.scans.errors):
                self.scans.errors = [format_refusal(Refused(refusals.NO_SCAN))]
            self._check_kept_scans()
            if self.day.data and self.day.data > context.now().astimezone(ZONE).date():
                self.day.errors = [format_refusal(Refused(refusals.FUTURE))]
            elif (
                self.kind == "award_notice"
                and self.day.data
                and (self.until.data or self.day.data) < self.day.data
            ):
                self.until.errors = [_("不能早于张贴日期。")]
        needs_amount = self.kind != "account" and "amount" in self.layout.needed
        if needs_amount and self.amount.data == ZERO and (self.is_printed or not is_draft):
            self.amount.errors = [_("请填写大于零的数字。")]
        return not any(iter_errors(self))

    def _check_kept_scans(self) -> None:
        for number, (key, file) in enumerate(self.files.items(), 1):
            if key in (self.kept_scans.data or ()) and not file_queries.is_intact(file):
                lost = _("第%(number)d个文件已丢失。请取消勾选，并在单据页重新上传。", number=number)
                self.scans.errors = [*self.scans.errors, lost]

    def write(self, paper: Paper) -> None:
        """Copy everything but the scans to a paper."""
        if "party" in self and self.party.data != paper.party:
            paper.contractor_id = paper.payee_id = None
        for field in (self[name] for name in _COLUMNS if name in self):
            empty = ZERO if isinstance(field, MoneyField) else "" if isinstance(field, StringField) else None
            setattr(paper, field.short_name, empty if field.data is None else field.data)
        for field in (self[name] for name in _SHARES if name in self):
            setattr(paper, field.short_name, None if field.data is None else int(field.data * 100))
        if "is_passed" in self:
            paper.is_passed = self.is_passed.data == "yes" if self.is_passed.data else None
        if "is_reduction" in self and self.is_reduction.data:
            paper.amount = ZERO - paper.amount
        winner = [PaperLine(name=paper.party, amount=paper.amount)] if self.kind == "comparison" else []
        paper.lines = winner + [
            PaperLine(
                name=row.seller.data or (paper.party if self.kind == "payment" else ""),
                amount=row.amount.data,
                day=row.day.data,
                invoice_number=row.invoice_number.data or "",
                share=row.share.data,
            )
            for row in self._list_rows()
        ]
        if "signers" in self:
            names = filter(None, map(str.strip, _NAME_SEPARATOR.split(self.outsiders.data or "")))
            ticked = [key for key in self.signer_ids if key in (self.signers.data or ())]
            paper.signers = [
                *(PaperSigner(person_id=key) for key in ticked),
                *(PaperSigner(name=n) for n in names),
            ]


def list_typed_lines(paper: Paper) -> list[PaperLine]:
    """Return a paper's rows without a comparison's winner, who has fields of their own."""
    winner = (paper.party, paper.amount) if paper.kind == "comparison" else None
    return [line for line in paper.lines if (line.name, line.amount) != winner]


def read_values(paper: Paper) -> dict[str, Any]:
    """Return a stored paper as the data of its form."""
    return {
        **{name: getattr(paper, name) or None for name in _COLUMNS},
        **{name: Decimal(share) / 100 for name in _SHARES if (share := getattr(paper, name)) is not None},
        "amount": Money(abs(paper.amount.fen)) or None,
        "is_reduction": paper.amount < ZERO,
        "is_passed": None if paper.is_passed is None else "yes" if paper.is_passed else "no",
        "kept_scans": [scan.file_id for scan in paper.scans],
        "signers": [signer.person_id for signer in paper.signers if signer.person_id],
        "outsiders": "、".join(signer.name for signer in paper.signers if not signer.person_id),  # zh only
        "lines": [
            {
                "seller": line.name,
                **{key: getattr(line, key) for key in ("amount", "day", "invoice_number", "share")},
            }
            for line in list_typed_lines(paper)
        ],
    }


class ReasonForm(Form):
    reason = StringField(_l("理由"), [at_most(200), reject_personal_numbers], default="")


class EntryForm(ReasonForm):
    """The papers on a page. `button` is ``enter``, ``draft``, ``withdraw``, or asks for more fields."""

    button = HiddenField(default="enter")
    parts: Sequence[PaperForm] = ()
    particulars: Form | None = None
    """What only the printed form says."""

    def validate(self, extra_validators: Any = None) -> bool:
        """Store every upload, whatever else is wrong. A missing supplier or price is taken from the paper before."""
        is_valid = super().validate(extra_validators)
        is_valid &= self.particulars is None or self.particulars.validate()
        known: dict[str, object] = {}
        for part in self.parts if self.button.data != "withdraw" else ():
            part.validate()
            if not part.is_used:
                continue
            if part.kind in rules.SPENDING:
                part.fill_from_invoices()
                if self.button.data in ("enter", "draft", "print"):  # or more rows would follow the total
                    part.fill_from_rows()
            if part.kind in ("comparison", "contract", "payment", "release"):
                fill_empty_fields(part, party=known.get("party"))
                known["party"] = part.party.data
            if part.kind == "comparison":
                known["price"] = part.amount.data
            elif part.kind == "contract":
                fill_empty_fields(part, amount=known.get("price"))
            is_valid &= part.check(is_draft=self.button.data != "enter")
        return is_valid
