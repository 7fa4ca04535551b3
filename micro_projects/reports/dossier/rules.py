"""The chapters of a dossier, and when a chapter counts as missing."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any, NamedTuple

from micro_projects.kernel.refusal import N_

PROGRESS = (
    *("approved", "funded", "procuring", "contracted", "executing", "suspended", "acceptance", "rectifying"),
    *("accepted", "settling", "settled", "evaluating", "closed", "closed_with_reservations"),
)
"""Project states in the order in which records accumulate."""


class Chapter(NamedTuple):
    """A chapter of the dossier. Each `DisclosureKind` names its own."""

    title: str
    due_from: str
    """The project state from which it must be complete; empty if it is optional."""


CHAPTERS = {
    "proposal": Chapter(N_("提案"), "approved"),
    "minutes": Chapter(N_("会议纪要"), "approved"),
    "D1": Chapter(N_("提议公开"), "approved"),
    "D2": Chapter(N_("商议公开"), "approved"),
    "D3": Chapter(N_("决议公开"), "approved"),
    "approval": Chapter(N_("立项"), "approved"),
    "procurement": Chapter(N_("采购"), "contracted"),
    "contract": Chapter(N_("合同"), "contracted"),
    "progress": Chapter(N_("实施过程和照片"), "acceptance"),
    "payments": Chapter(N_("付款"), "settled"),
    "acceptance": Chapter(N_("验收"), "accepted"),
    "settlement": Chapter(N_("决算"), "settled"),
    "evaluation": Chapter(N_("评价"), "closed"),
    "other": Chapter(N_("监督、异议和其他记录"), ""),
}
CHAPTER_OF_PAPER = {
    "application": "approval",
    **dict.fromkeys(("comparison", "award_notice"), "procurement"),
    **dict.fromkeys(("contract", "change", "ending"), "contract"),
    **dict.fromkeys(("delivery", "inspection"), "progress"),
    **dict.fromkeys(("payment", "reimbursement", "release", "refund"), "payments"),
    "acceptance": "acceptance",
    "account": "settlement",
    "note": "other",
}
BEFORE_APPROVAL = ("minutes", "D1", "D2", "D3")
"""The chapters that an urgent project skips."""
_UNDER_WAY = {
    "procurement": ("procuring",),
    "progress": ("executing", "suspended"),
    "acceptance": ("acceptance", "rectifying"),
    "settlement": ("settling",),
    "evaluation": ("evaluating",),
}
"""The project states in which a chapter has begun, and may still lack its main record."""

STATUSES = {
    "complete": (N_("已归档"), "done"),
    "missing": (N_("缺失"), "action"),
    "incomplete": (N_("材料不全"), "action"),
    "on_paper": (N_("原件另行归档"), "ended"),
    "no_photo": (N_("缺张贴照片"), "action"),
    "not_due": (N_("尚未到此环节"), "waiting"),
    "under_way": (N_("正在办理"), "waiting"),
    "imported": (N_("导入项目，未在本系统办理"), "ended"),
    "not_needed": (N_("不适用"), "ended"),
}
"""Each status's label and tone."""
HASH = re.compile(r"(?:sha256:)?[0-9a-f]{40,}")
_DRAW_CODE = re.compile(r"(?!\d+$)[0-9a-f]{12,}")
"""A shortened hash. Digits alone may be an invoice number."""
_BOOKKEEPING = ("salt", "lot", "version", "simplified", "became", "was", "serving", "milestone", "two_hands")
"""Facts that only a verifier reads, or that an entry's sentence states."""
_OMITTED_IF_ZERO = (
    "level",
    "days_late",
    "invalid",
    "supplements",
    "penalty",
    "retention",
    "confirms_earlier",
)
MAX_NAME_BYTES = 150
"""Keeps an unpacked attachment's name within what file systems allow."""


def explain_absence(key: str, state: str, *, urgent: bool = False, imported_at_state: str = "") -> str:
    """Return the status of a chapter whose main record is absent from a project in `state`."""
    due_from = CHAPTERS[key].due_from
    if not due_from or (urgent and key in BEFORE_APPROVAL):
        return "not_needed"
    due = PROGRESS.index(due_from)
    if imported_at_state and due <= PROGRESS.index(imported_at_state):
        return "imported"
    if state == "terminated":
        return "not_needed" if due else "missing"
    if due <= PROGRESS.index(state):
        return "missing"
    return "under_way" if state in _UNDER_WAY.get(key, ()) else "not_due"


def omit_items(minutes: str, numbers: Sequence[int], note: str) -> str:
    """Return the minutes with `note` for each run of these agenda items. The last paragraph closes the meeting."""
    heading = rf"^\d+\. 第({'|'.join(map(str, numbers))})项，"  # zh only
    end = r"^\d+\. (?:第\d+项，|(?!.*^\d+\. ))"  # zh only
    return re.sub(rf"(?ms)(?:{heading}.*?(?={end}))+", f"{note}\n", minutes)


def remove_hashes(facts: Any) -> Any:
    """Return a log entry's facts without hashes, bookkeeping and the risks that do not apply."""
    if isinstance(facts, dict) and facts.get("likelihood") == 0:
        return {}
    if isinstance(facts, dict):
        return {
            key: remove_hashes(value)
            for key, value in facts.items()
            if key not in _BOOKKEEPING and not _is_hash(value) and (value or key not in _OMITTED_IF_ZERO)
        }
    if isinstance(facts, list):
        return [kept for value in facts if not _is_hash(value) and (kept := remove_hashes(value)) != {}]
    return facts


def _is_hash(value: object) -> bool:
    return isinstance(value, str) and bool(HASH.fullmatch(value) or _DRAW_CODE.fullmatch(value))


def build_file_name(number: int, description: str, suffix: str) -> str:
    """Return an attachment's name in the archive. Of its description, only letters and digits are kept."""
    words = re.sub(r"\W+", "-", description).encode()[:MAX_NAME_BYTES].decode(errors="ignore").strip("-")
    return f"{number:03}-{words}".rstrip("-") + f".{suffix}"
