"""Group the open leads by scheme or record, the most serious and costly first."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.audits.flags.check import LOW
from micro_projects.supervision.audits.flags.descriptions import get_seriousness
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.procedure.rows import ProcedureLead
from micro_projects.supervision.audits.flags.spending.catalogue import SpendingLead
from micro_projects.supervision.audits.queue.leads import QueuedLead

_PETTY = Money.yuan(100)
"""A lead about less than this ranks with the least serious, whatever its check."""
_CONNECTING = frozenset(
    "doubtful_urgency split limit_split split_purchase related repeated warranty_repair reused_photo "
    "reused_invoice repeated_paper repeated_receipt repeated_session consecutive_receipts".split()
)
"""The checks that make one scheme of the records that they name. A common firm, person or batch does not."""
_LONGEST_CHAIN = 6
"""Overlapping schemes merge up to this many records."""


class Case(NamedTuple):
    """A scheme or record with its open leads, the most urgent first. Leads without a record are grouped by check."""

    code: str
    leads: list[QueuedLead]
    seriousness: int
    amount: Money
    """The money at stake in its first lead, or approved for a scheme's projects."""
    codes: tuple[str, ...] = ()
    """Its records."""

    @property
    def is_shared(self) -> bool:
        """Whether it doubts only meetings or notices that its records share, and none of the records itself."""
        return all(map(_is_shared, self.leads))

    @property
    def sentences(self) -> list[list[QueuedLead]]:
        """Its leads, with those together that say the same of several records."""
        return list(group_by(self.leads, _identify_sentence).values())


def _is_shared(lead: QueuedLead) -> bool:
    return isinstance(lead.entry.row, ProcedureLead) and len(lead.subjects) > 1


def _identify_sentence(lead: QueuedLead) -> tuple[object, ...]:
    row = lead.entry.row
    return lead.check.code, (row.key, row.is_corrected) if isinstance(row, SpendingLead) else lead.entry.key


def _find_schemes(leads: Iterable[QueuedLead]) -> dict[str, frozenset[str]]:
    """Return the records of the scheme that each connected record belongs to."""
    links = {frozenset(lead.related_codes) for lead in leads if lead.check.code in _CONNECTING}
    schemes: dict[str, frozenset[str]] = {}
    for codes in sorted(links, key=lambda codes: (-len(codes), sorted(codes))):
        merged = codes.union(*{schemes[code] for code in codes if code in schemes})
        if len(merged) > max(len(codes), _LONGEST_CHAIN):
            merged = frozenset(code for code in codes if code not in schemes)
        schemes.update(dict.fromkeys(merged, merged))
    return schemes


def rank_cases(leads: Iterable[QueuedLead], approved: Mapping[str, Money]) -> list[Case]:
    """Return the queue. A lead that names no amount counts with its project's `approved` one."""
    leads = list(leads)
    schemes = _find_schemes(leads)
    groups: dict[frozenset[str], list[tuple[int, int, QueuedLead]]] = defaultdict(list)
    for lead in leads:
        if not lead.entry.examined:
            code = lead.code
            fen = (lead.amount or approved.get(code, ZERO)).fen
            seriousness = LOW if 0 < fen < _PETTY.fen else get_seriousness(lead.check, lead.entry.row)
            scheme = frozenset(lead.subjects) if _is_shared(lead) else schemes.get(code)
            groups[scheme or frozenset([code or lead.check.code])].append((seriousness, fen, lead))
    cases = []
    for records, weighed in groups.items():
        weighed.sort(key=lambda row: row[:2], reverse=True)
        seriousness, fen, first = weighed[0]
        codes = tuple(sorted({code for row in weighed for code in row[2].subjects if code in records}))
        is_one_repair = len(codes) == 2 and any(row[2].check.code == "warranty_repair" for row in weighed)
        if len(codes) > 1 and not is_one_repair:  # the work under warranty is not in doubt
            fen = sum(approved.get(code, ZERO).fen for code in codes) or fen
        cases.append(Case(first.code, [row[2] for row in weighed], seriousness, Money(fen), codes))
    return sorted(cases, key=lambda case: (-case.seriousness, -case.amount.fen, -len(case.leads), case.code))
