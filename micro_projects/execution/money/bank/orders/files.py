"""Pure export of payment orders as CSV or XLSX for online banking, or as ISO 20022 pain.001.001.09.

https://www.iso20022.org/iso-20022-message-definitions (CustomerCreditTransferInitiation)
"""

from __future__ import annotations

import csv
import io
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from xml.etree import ElementTree as ET

from micro_projects.kernel.money import Money
from micro_projects.tables import rows, writing

NAMESPACE = "urn:iso:std:iso:20022:tech:xsd:pain.001.001.09"
HEADINGS = ("序号", "收款账号", "收款户名", "收款开户行", "收款行联行号", "金额", "币种", "附言")  # zh only


@dataclass(frozen=True, slots=True)
class Party:
    """A payer or payee with its unencrypted bank details."""

    name: str
    number: str
    bank: str
    bank_code: str = ""
    """The bank's twelve-digit CNAPS code (联行号); may be empty."""


@dataclass(frozen=True, slots=True)
class Transfer:
    to: Party
    amount: Money
    code: str
    """The end-to-end reference, which reappears on the bank statement."""
    text: str


@dataclass(frozen=True, slots=True)
class Order:
    code: str
    payer: Party
    transfers: Sequence[Transfer]
    made_at: datetime
    pay_on: date

    @property
    def total(self) -> Money:
        return Money.sum(transfer.amount for transfer in self.transfers)


def as_csv(order: Order) -> bytes:
    """Return the order as CSV in GB18030, which Chinese banks expect, with cells escaped against formula injection."""
    out = io.StringIO(newline="")
    writer = csv.writer(out)
    writer.writerow(HEADINGS)
    for cells in _build_export_rows(order):
        writer.writerow([rows.escape_formula(cell) for cell in cells])
    return out.getvalue().encode("gb18030")


def as_xlsx(order: Order) -> bytes:
    """Return the order as XLSX with text-only cells, so that long account numbers keep their digits."""
    return writing.as_xlsx(HEADINGS, _build_export_rows(order))


def _build_export_rows(order: Order) -> Iterator[tuple[str, ...]]:
    for number, transfer in enumerate(order.transfers, 1):
        payee = transfer.to
        yield (
            str(number),
            payee.number,
            payee.name,
            payee.bank,
            payee.bank_code,
            transfer.amount.plain(),
            "CNY",
            f"{transfer.code} {transfer.text}",
        )


def as_xml(order: Order) -> bytes:
    """Return the order as pain.001 XML. Batch booking is off so that each transfer gets its own statement line."""
    document = ET.Element("Document", xmlns=NAMESPACE)
    root = ET.SubElement(document, "CstmrCdtTrfInitn")
    count = str(len(order.transfers))
    total = order.total.plain()
    header = ET.SubElement(root, "GrpHdr")
    _append_element(header, "MsgId", order.code)
    _append_element(header, "CreDtTm", order.made_at.isoformat(timespec="seconds"))
    _append_element(header, "NbOfTxs", count)
    _append_element(header, "CtrlSum", total)
    _append_element(header, "InitgPty/Nm", order.payer.name[:140])
    payment = ET.SubElement(root, "PmtInf")
    _append_element(payment, "PmtInfId", order.code)
    _append_element(payment, "PmtMtd", "TRF")
    _append_element(payment, "BtchBookg", "false")
    _append_element(payment, "NbOfTxs", count)
    _append_element(payment, "CtrlSum", total)
    _append_element(payment, "ReqdExctnDt/Dt", order.pay_on.isoformat())
    _append_element(payment, "Dbtr/Nm", order.payer.name[:140])
    _append_account(payment, "DbtrAcct", order.payer)
    _append_bank(payment, "DbtrAgt", order.payer)
    for transfer in order.transfers:
        _append_transfer(payment, transfer)
    xml: bytes = ET.tostring(document, encoding="utf-8", xml_declaration=True)
    return xml


def _append_transfer(payment: ET.Element, item: Transfer) -> None:
    transfer = ET.SubElement(payment, "CdtTrfTxInf")
    _append_element(transfer, "PmtId/EndToEndId", item.code)
    _append_element(transfer, "Amt/InstdAmt", item.amount.plain()).set("Ccy", "CNY")
    _append_bank(transfer, "CdtrAgt", item.to)
    _append_element(transfer, "Cdtr/Nm", item.to.name[:140])
    _append_account(transfer, "CdtrAcct", item.to)
    _append_element(transfer, "RmtInf/Ustrd", f"{item.code} {item.text}"[:140])


def _append_account(parent: ET.Element, name: str, party: Party) -> None:
    _append_element(parent, f"{name}/Id/Othr/Id", party.number)


def _append_bank(parent: ET.Element, name: str, party: Party) -> None:
    """Append an element `name` identifying the party's bank, with its CNAPS code if known."""
    bank = ET.SubElement(ET.SubElement(parent, name), "FinInstnId")
    if party.bank_code:
        member = ET.SubElement(bank, "ClrSysMmbId")
        _append_element(member, "ClrSysId/Cd", "CNAPS")
        _append_element(member, "MmbId", party.bank_code)
    _append_element(bank, "Nm", party.bank[:140])


def _append_element(parent: ET.Element, path: str, text: str) -> ET.Element:
    """Append nested elements along the slash-separated `path`, and return the innermost with `text` set."""
    for name in path.split("/"):
        parent = ET.SubElement(parent, name)
    parent.text = text
    return parent
