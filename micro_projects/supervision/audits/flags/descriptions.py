"""Any flag's row as a sentence, with its seriousness and its money."""

from __future__ import annotations

import re
from collections.abc import Iterable
from datetime import date, timedelta
from typing import Any, NamedTuple

from flask_babel import gettext as _

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH, Check
from micro_projects.supervision.audits.flags.money_rules import PaymentTiming
from micro_projects.supervision.audits.flags.peers.catalogue import ROLES, TOPICS
from micro_projects.supervision.audits.flags.peers.photo_rules import EARLY_DAYS
from micro_projects.supervision.audits.flags.peers.rows import Lead, Party
from micro_projects.supervision.audits.flags.procedure.rows import ProcedureLead
from micro_projects.supervision.audits.flags.spending.catalogue import SpendingLead
from micro_projects.web.formatting import day, format_yuan

_NEVER_POSTED = {
    "late": N_("%(posted_at)s发布的公示%(notice)s最迟应于%(due_at)s张贴，但至今未登记张贴。"),
    "hung": N_("公示%(notice)s已于%(released_at)s生效，但至今未登记张贴。"),
}
_WITHOUT_PEERS = {
    "night": N_("凌晨时段的“%(topic)s”占总数的%(figure)s，比例较高。暂无可比记录。"),
    "assisted": N_("“%(topic)s”中有%(figure)s由%(names)s一人代办，比例较高。暂无可比记录。"),
}
_FAR_PHOTO = N_("佐证照片应在工程现场拍摄，但有照片拍摄于%(usual)s米以外。")
_AMOUNT_FIELDS = ("amount", "total", "varied", "contract", "estimate")
_COUNT = re.compile(r"(\d+)/(\d+) \((.+)\)")
"""What `peers.rows.format_count` writes."""


class Description(NamedTuple):
    """A lead for its reader. `sentence` is translated plain text."""

    sentence: str
    seriousness: int
    amount: Money | None
    section: str


def describe_lead(check: Check, row: Any) -> Description:
    """Describe a row of any flag, without a query."""
    return Description(
        _write_sentence(check, row), get_seriousness(check, row), get_amount(row), check.section
    )


def get_seriousness(check: Check, row: object) -> int:
    """Return a row's seriousness. Only evidence of loss or falsification is high."""
    found = row.observation if isinstance(row, SpendingLead) else row
    return HIGH if getattr(found, "shows_loss", False) else check.seriousness


def get_amount(row: Any) -> Money | None:
    """Return the money that a row puts in doubt, or None if it names none of its own."""
    if isinstance(row, SpendingLead):
        return Money(row.amount) if row.amount else None
    amounts = (getattr(row, name, None) for name in _AMOUNT_FIELDS)
    return next((Money(abs(amount.fen)) for amount in amounts if isinstance(amount, Money)), None)


def _write_sentence(check: Check, row: Any) -> str:
    if isinstance(row, ProcedureLead):
        facts = {name: format_yuan(v) if isinstance(v, Money) else v for name, v in row.facts.items()}
        sentence = _(row.message, record=row.record, day=row.at and day(row.at, weekday=False), **facts)
        more = _("另有%(n)d件异议以相同答复一并驳回。", n=row.repeats) if row.repeats else ""
        return f"{sentence} {more}".strip()
    if isinstance(row, SpendingLead):
        return str(_(check.sentence, found=row.sentence)) if check.sentence else row.sentence
    message = check.sentence
    if check.code in _NEVER_POSTED and row.on_board_at is None:
        message = _NEVER_POSTED[check.code]
    elif check.code in _WITHOUT_PEERS and row.usual.endswith("(n=0)"):  # an assumption is no finding
        message = _WITHOUT_PEERS[check.code]
    elif check.code == "photo_origin" and int(row.figure or 0) <= EARLY_DAYS:
        message = _FAR_PHOTO
    return str(_(message, **(_read_comparison(row) if isinstance(row, Lead) else _read_fields(row))))


def _read_fields(row: Any) -> dict[str, object]:
    fields = row._asdict()
    if "due_at" in fields:  # a deadline is the midnight after its last day
        fields["days"] = (row.on_board_at - row.due_at).days + 1 if row.on_board_at else 0
        fields["due_at"] -= timedelta(seconds=1)
    if isinstance(row, PaymentTiming):
        fields["within"] = row.minutes + 1
    for name in fields.keys() & {"codes", "firms", "others"}:
        fields[name] = fields[name].replace("、", _("、"))
    return {
        name: day(value, weekday=False) if isinstance(value, date) else value
        for name, value in fields.items()
    }


def _read_comparison(lead: Lead) -> dict[str, object]:
    count = _COUNT.fullmatch(lead.figure)
    return {
        "hits": count[1] if count else "",
        "cases": count[2] if count else "",
        "figure": _simplify_figure(lead.figure),
        "usual": _simplify_figure(lead.usual),
        "detail": lead.detail,
        "cut": lead.detail.lstrip("≥≤ "),
        "topic": _(TOPICS[lead.topic]) if lead.topic else "",
        "codes": _("、").join(lead.subjects[:5]),
        "names": _("、").join(party.name for party in lead.parties),
        "first": lead.parties[0].name if lead.parties else "",
        "who": _name_parties(lead.parties[:2]),
        "others": _name_parties(lead.parties[1:3]),
    }


def _simplify_figure(figure: str) -> str:
    """Return a table's figure without its counts and signs."""
    count = _COUNT.fullmatch(figure)
    return count[3] if count else figure.partition(" (n=")[0].removeprefix("≈ ")


def _name_parties(parties: Iterable[Party]) -> str:
    return str(
        _("、").join(
            _("%(name)s（%(role)s）", name=party.name, role=_(ROLES[party.role])) for party in parties
        )
    )
