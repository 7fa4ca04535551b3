"""The form of one paper, whatever its kind."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from decimal import Decimal
from functools import partial
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    FieldList,
    FormField,
    HiddenField,
    IntegerField,
    RadioField,
    SelectChoice,
    SelectField,
    StringField,
    TextAreaField,
)
from wtforms.validators import NumberRange, Optional

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.photos_field import PhotosField
from micro_projects.community.people import queries as people_queries
from micro_projects.execution.facts import deal_rules
from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.fact import Line
from micro_projects.execution.facts.kinds.base import Kind
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.money.invoices.forms import InvoiceField, fill_empty_fields
from micro_projects.execution.papers import deals, refusals
from micro_projects.execution.papers.fields import (
    Part,
    build_checkboxes,
    build_money_field,
    build_share_field,
    build_text_field,
    is_filled,
    reject_private_numbers,
    require_filled,
)
from micro_projects.execution.papers.line_forms import LineForm, find_row, reject_repeated
from micro_projects.execution.papers.models import Paper, PaperLine, PaperSigner
from micro_projects.execution.papers.scans import prepare_scan
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.web import context
from micro_projects.web.errors import format_refusal
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import MoneyField, at_most, iter_errors

MOST_LINES = 40
HANDWRITTEN = ("day", "is_passed", "in_use_on", "signers", "outsiders")
"""What a printed form leaves blank."""
RECEIPTS = N_("发票或收据")
_SHARES = ("retention_share", "daily_penalty_share")
_PREFILLED = ("party", "payer", "amount", "deal", "maintainer")
_COLUMNS = (
    *("day", "party", "amount", "withheld", "penalty", "payer", "document_number", "text", "changes_scope"),
    *("until", "in_use_on", "maintainer", "warranty_months", "repair_days", "finding_id", "is_partial"),
    *("agreed_payee", "is_bounced", "retention_months"),
)
"""The fields that are stored as they are."""
_NEEDED_IN_ROW = {"quotations": ("seller", "amount"), "assets": ("seller",)}
_NAME_SEPARATOR = re.compile(r"[、,，;；/]|(?<=[^\x00-\xff]{2})\s+")  # zh only
"""Punctuation, or a space that is not inside a name such as "Li Ming"."""


class ScansField(PhotosField):
    """Private photos and documents, which need no warning about faces."""


class PaperForm(Part):
    """One paper. It has every kind's fields until `adapt` removes the others."""

    paper_id = HiddenField()
    """The draft that it edits."""
    shown = HiddenField()
    """That draft's version, or else the values with which it was prefilled."""
    scans = ScansField(_l("照片或扫描件"), limit=20)
    kept_scans = build_checkboxes(_l("已上传的文件"))
    day = DateField(_l("日期"), [Optional()])
    party = build_text_field(_l("名称"))
    deal = SelectField(
        _l("属于哪份合同"), [Optional()], coerce=lambda key: None if key in ("", None) else int(key)
    )
    agreed_payee = build_text_field(
        _l("约定的其他收款人"), description=_l("约定把款付给别人（如个体户的经营者）时才填。")
    )
    amount = build_money_field(_l("金额"))
    is_bounced = BooleanField(_l("这是转账被退回，仍须重新支付"))
    is_reduction = BooleanField(_l("这是减少的金额"))
    withheld = build_money_field(_l("另外暂扣的质保金"))
    penalty = build_money_field(_l("已扣除的违约金"))
    payer = build_text_field(_l("付款单位"))
    document_number = build_text_field(_l("单据编号"))
    text = TextAreaField(_l("说明"), [at_most(500)], default="")
    is_passed = RadioField(
        _l("结果"), [Optional()], choices=[SelectChoice("yes", _l("合格")), SelectChoice("no", _l("不合格"))]
    )
    changes_scope = BooleanField(_l("改变了议定的实施内容"))
    is_partial = BooleanField(_l("这一批之后仍有未完成或未交付的"))
    until = DateField(_l("截止日期"), [Optional()])
    in_use_on = DateField(_l("启用日期"), [Optional()], description=_l("与验收日期不同时才填。"))
    maintainer = build_text_field(_l("管养单位"))
    retention_share = build_share_field(_l("质保金比例（％）"))
    daily_penalty_share = build_share_field(_l("每逾期一天的违约金比例（％）"))
    warranty_months = IntegerField(_l("质保期（月）"), [Optional(), NumberRange(0, 600)])
    retention_months = IntegerField(
        _l("质保金暂扣期（月）"), [Optional(), NumberRange(1, 600)], description=_l("与质保期不同时才填。")
    )
    repair_days = IntegerField(_l("修复时限（天）"), [Optional(), NumberRange(1, 365)])
    finding_id = SelectField(_l("对应的发现事项"), [Optional()], coerce=lambda key: int(key) if key else None)
    lines = FieldList(FormField(LineForm), _l(RECEIPTS), max_entries=MOST_LINES)
    signers = build_checkboxes(_l("谁在单据上签了字"))
    outsiders = build_text_field(_l("其他签字人"), 200, description=_l("姓名之间用顿号或逗号隔开。"))

    is_printed = False
    """Whether it is being filled in to be printed, so that nobody has signed it yet."""

    awaits_look = False
    """Whether invoices were read that its typist must see before anything is totalled."""

    def adapt(
        self,
        kind: Kind,
        key: str,
        standing: Standing,
        findings: Mapping[int, str],
        signers: Mapping[int, str],
    ) -> None:
        """Keep the fields of this kind of paper, under its labels. `standing` has the contracts that it can name."""
        self.kind, self.key, self.signer_ids = kind, key, list(signers)
        self.balances = {balance.deal: balance for balance in deal_rules.list_choices(kind.code, standing)}
        asked = {"paper_id", "shown", "scans", "kept_scans", "day", *kind.fields}
        asked |= {"signers", "outsiders"} if kind.has_signers else set()
        asked -= {
            name for name, choices in (("finding_id", findings), ("deal", self.balances)) if not choices
        }
        self.finding_id.choices = [SelectChoice("", _("无"))]
        self.finding_id.choices += [SelectChoice(str(key), code) for key, code in findings.items()]
        self.signers.choices = [SelectChoice(str(key), label) for key, label in signers.items()]
        self.signers.validate_choice = self.kept_scans.validate_choice = False
        self._offer_deals()
        if kind.lines == "settlements" and not self._offer_settlements(standing.in_force):
            asked.remove("lines")
        for name, label in kind.labels.items():
            self[name].label.text = _(label)
        for name in ("scans", "day", *kind.needed):
            self[name].flags.required = True
        for name in {field.short_name for field in self} - asked:
            del self[name]
        self.scans.prepares = partial(prepare_scan, has_receipts=self.has_receipts)
        self.scans.render_kw = {
            "accept": InvoiceField.accepts if self.has_receipts else "image/*,application/pdf"
        }
        while "lines" in self and len(self.lines) < kind.rows:
            self.lines.append_entry()
        self.label_rows()

    def label_rows(self) -> None:
        for row in self.lines if self.kind.lines == "assets" else ():
            row.form.item.label.text, row.form.amount.label.text = _("规格和位置"), _("价值")

    def _offer_deals(self) -> None:
        self.deal.choices = [
            SelectChoice("", _("按所填名称确定")),
            *(SelectChoice(str(deal), name_balance(balance)) for deal, balance in self.balances.items()),
            SelectChoice(str(deals.NEW), _("都不是（没有合同，或合同尚未录入）")),
        ]
        if not self.deal.raw_data and self.deal.data not in (None, *self.balances):
            self.deal.data = None  # a draft that opened its own balance

    def _offer_settlements(self, contracts: Sequence[Balance]) -> bool:
        """Give each of several contracts a row, and return whether there is any."""
        listed = {entry.form.deal.data for entry in self.lines}
        for balance in contracts[: MOST_LINES - len(listed)] if contracts[1:] else ():
            if balance.deal not in listed:
                self.lines.append_entry({"deal": balance.deal})
        return bool(self.lines.entries)

    @property
    def has_receipts(self) -> bool:
        return self.kind.lines == "receipts"

    @property
    def receipt_total(self) -> Money:
        return Money.sum(row.to_line("").charged for row in self._list_rows())

    @property
    def prefilled(self) -> str:
        return "|".join(
            "" if self[name].data is None else str(self[name].data) for name in _PREFILLED if name in self
        )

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
        return bool(is_retyped or has_bad_amount) or any(map(is_filled, typed))

    def has_input(self, names: Sequence[str]) -> bool:
        return any(
            self._list_rows() if name == "lines" else self[name].data or self[name].errors
            for name in names
            if name in self
        )

    def list_labels(self, names: Sequence[str]) -> list[str]:
        return [str(self[name].label.text) for name in names if name in self]

    def _list_rows(self) -> list[LineForm]:
        return [entry.form for entry in self.lines if entry.form.is_used] if "lines" in self else []

    def copy_signers(self, other: PaperForm) -> None:
        """Take another paper's signers. One who is not offered for this project is kept by name."""
        self.signers.data = [key for key in other.signers.data or () if key in other.signer_ids]
        strangers = [key for key in self.signers.data if key not in self.signer_ids]
        names = [*people_queries.names(strangers).values(), other.outsiders.data]
        self.outsiders.data = ", ".join(filter(None, names))

    def fill_from_invoices(self, readings: Iterable[str | None]) -> None:
        """Give each invoice that was read from a file its row, which may have been typed already."""
        typed = self._list_rows()
        for invoice in filter(None, map(load_contents, readings)):
            row = find_row([entry.form for entry in self.lines], invoice)
            if row is None and len(self.lines) < MOST_LINES:
                row = self.lines.append_entry().form
            if row is not None:
                row.fill_from(invoice)
        read = [row for row in self._list_rows() if row.was_read]
        is_to_be_totalled = "amount" not in self or self.amount.data is None
        may_be_twice = any(row not in typed for row in read) and any(not row.was_read for row in typed)
        self.awaits_look = bool(read) and (is_to_be_totalled or may_be_twice)

    def fill_from_rows(self) -> None:
        """Take a missing amount, payee or day from the receipts. No receipt's amount is taken from the payment."""
        rows = self._list_rows()
        if not rows or not all(row.amount.data for row in rows):
            return
        if "amount" in self:
            kept_back = Money.sum(self[name].data or ZERO for name in ("withheld", "penalty") if name in self)
            fill_empty_fields(self, amount=max(self.receipt_total - kept_back, ZERO))
        else:
            fill_empty_fields(self, day=max(filter(None, (row.day.data for row in rows)), default=None))
        if not (self.kind.is_claim or self.chosen):
            fill_empty_fields(self, party=rows[0].seller.data)

    @property
    def chosen(self) -> Balance | None:
        return self.balances.get(self.deal.data) if "deal" in self else None

    def check(self, *, is_draft: bool) -> bool:
        """Report what is missing or private, after `validate` has checked the formats and invoices were read."""
        if self.chosen and "party" in self.kind.needed:
            fill_empty_fields(self, party=self.chosen.payees[-1] if self.kind.pays else self.chosen.party)
        for form in (self, *self._list_rows()):
            reject_private_numbers(form)
        is_final = self.is_printed or not is_draft
        self._check_rows(is_final=is_final)
        if self.is_printed:
            require_filled(*(self[name] for name in self.kind.needed if name not in HANDWRITTEN))
        if not is_draft:
            require_filled(*(self[name] for name in ("day", *self.kind.needed)))
            enclosed = {key for key, file in self.files.items() if file.alt == self.kind.enclosure}
            if not (self.scans.uploads or {*(self.kept_scans.data or ())} - enclosed or self.scans.errors):
                self.scans.errors = [format_refusal(Refused(refusals.NO_SCAN))]
            self._check_kept_scans()
            if self.day.data and self.day.data > context.now().astimezone(ZONE).date():
                self.day.errors = [format_refusal(Refused(refusals.FUTURE))]
            elif (
                "until" in self.kind.needed
                and self.day.data
                and (self.until.data or date.max) < self.day.data
            ):
                self.until.errors = [_("不能早于张贴日期。")]
        if (
            is_final
            and "amount" in self.kind.needed
            and self.amount.data == ZERO
            and not self.kind.may_be_zero
        ):
            self.amount.errors = [_("请填写大于零的数字。")]
        return not any(iter_errors(self))

    def _check_rows(self, *, is_final: bool) -> None:
        """A receipt needs its seller and day, or leaving them out would hide a repeat."""
        rows = self._list_rows()
        if is_final and "lines" in self.kind.needed:
            rows = rows or [self.lines[0].form]
        is_claim = self.kind.is_claim or (self.chosen is not None and self.chosen.is_claimant)
        for row in rows:
            require_filled(*(row[name] for name in _NEEDED_IN_ROW.get(self.kind.lines, ("amount",))))
            if is_final and self.has_receipts:
                require_filled(row.day, *([row.seller] if is_claim else []))
        if self.has_receipts:
            reject_repeated(rows, self.party.data or "")
        elif self.kind.lines == "settlements" and rows and self.receipt_total > (self.amount.data or ZERO):
            rows[-1].amount.errors = [_("各合同的结算金额合计超过了决算总额。")]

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
        if paper.kind != "contract" or self.chosen:  # a contract keeps the number that its payments name
            paper.deal = self.deal.data if "deal" in self else None
        paper.lines = [PaperLine(**line._asdict()) for line in self._list_lines(paper)]
        if "lines" in self.kind.needed:
            paper.amount = self.receipt_total
        if "signers" in self:
            names = filter(None, map(str.strip, _NAME_SEPARATOR.split(self.outsiders.data or "")))
            ticked = [key for key in self.signer_ids if key in (self.signers.data or ())]
            paper.signers = [
                *(PaperSigner(person_id=key) for key in ticked),
                *(PaperSigner(name=n) for n in names),
            ]

    def _list_lines(self, paper: Paper) -> list[Line]:
        rows = self._list_rows()
        if self.kind.lines == "settlements":
            return [
                row.to_line(self.balances[row.deal.data].party)
                for row in rows
                if row.deal.data in self.balances
            ]
        winner = [Line(paper.party, paper.amount)] if self.kind.lines == "quotations" else []
        return [
            *winner,
            *(
                row.to_line("" if self.kind.is_claim else paper.party or "")._replace(deal=None)
                for row in rows
            ),
        ]


def name_balance(balance: Balance) -> str:
    if not balance.contract:
        return str(_("%(party)s（没有合同）", party=balance.party))
    words = [balance.party, str(balance.agreed), _("合同已提前终止") if balance.ended_on else ""]
    return " · ".join(filter(None, words))


def list_typed_lines(paper: Paper) -> list[PaperLine]:
    """Return a paper's rows without a comparison's winner, who has fields of their own."""
    winner = (paper.party, paper.amount) if KINDS[paper.kind].lines == "quotations" else None
    return [line for line in paper.lines if (line.name, line.amount) != winner]


def read_values(paper: Paper) -> dict[str, Any]:
    """Return a stored paper as the data of its form."""
    return {
        **{name: getattr(paper, name) or None for name in _COLUMNS},
        **{name: Decimal(share) / 100 for name in _SHARES if (share := getattr(paper, name)) is not None},
        "amount": Money(abs(paper.amount.fen))
        or (ZERO if paper.entered_by and KINDS[paper.kind].may_be_zero else None),
        "deal": paper.deal,
        "is_reduction": paper.amount < ZERO,
        "is_passed": None if paper.is_passed is None else "yes" if paper.is_passed else "no",
        "kept_scans": [scan.file_id for scan in paper.scans],
        "signers": [signer.person_id for signer in paper.signers if not signer.name],
        "outsiders": "、".join(signer.name for signer in paper.signers if signer.name),  # zh only
        "lines": [
            {
                "seller": line.name if line.deal is None else "",
                **{key: getattr(line, key) for key in Line._fields[1:]},
                "amount": line.amount or (None if KINDS[paper.kind].lines == "assets" else ZERO),
            }
            for line in list_typed_lines(paper)
        ],
    }
