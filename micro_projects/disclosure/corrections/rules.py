"""Pure rules for corrections: limits, refusals, and how a published correction changes an entry's facts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal

ENTRY_KIND = "correction"
SUMMARY = "summary"
"""The field name of a notice's opening sentence, and the prefix of its arguments. Facts go by their path."""
VOTED_PRICE = "voted_price"
"""The kind of correction that stands beside a price, since a vote rests on the wrong one."""
PRICED_NOTICES = ("D2", "D3")
MAX_REASON = 500
MAX_COUNT = 1_000_000
CONFIRM_DAYS = 3
MONEY_RECORDS = frozenset({"contract", "receipt"})
"""Any of their fields can move money: a date decides a penalty, and a new number frees an unpaid receipt."""
NOTE_RECORDS = frozenset({"note", "location", "wording"})
"""No record backs them, so that they are worth only as much as their second person."""
NOTED_FIELDS = ("location", "problem", "wish", "beneficiaries")
"""The hashed fields of a proposal whose correction keeps the recorded text beside it."""
NOTE = N_("补充说明")
_RECORDED = "（原记录："  # zh only
_PROCEEDINGS = frozenset("price unit_price amount estimate kind held_on present".split())
STAFF = frozenset({"worker", "officer", "moderator", "finance", "affairs", "district"})

NO_RECORD = Refusal(
    "nothing_to_correct", N_("未找到可更正的记录。"), N_("请在该记录所在页面点击“更正”。"), 404
)
UNCHANGED = Refusal("correction_unchanged", N_("内容未作修改。"), N_("请直接修改有误的内容。"), 422)
REASON_NEEDED = Refusal("correction_reason", N_("尚未填写更正原因。"), N_("请用一句话说明错误之处。"), 422)
PENDING = Refusal(
    "correction_pending", N_("该记录已有一项更正待确认。"), N_("请先在“更正记录”页确认或撤回该项更正。")
)
DECIDED = Refusal("correction_decided", N_("该项更正已处理。"), N_("结果见“更正记录”页。"))
OUTDATED = Refusal(
    "correction_outdated",
    N_("提出更正后，该记录已发生变化。"),
    N_("请退回该项更正，按当前内容重新提出。"),
)
SECOND_PERSON = Refusal(
    "correction_second_person",
    N_("更正提出人及其同户人员、有利害关系的人员不得确认。"),
    N_("请由另一位同事确认。"),
    403,
)


def annotate_place(actual: str, recorded: str) -> str:
    """Return the actual place with the recorded one beside it, whatever `actual` claims was recorded."""
    actual = actual.partition(_RECORDED)[0].strip()
    return recorded if actual in ("", recorded) else f"{actual}{_RECORDED}{recorded}）"  # zh only


def get_recorded_place(place: str) -> str:
    return place.partition(_RECORDED)[2][:-1] or place


def is_copied(change: Mapping[str, Any]) -> bool:
    """Return whether a change in a notice only follows the correction of a proposal or a meeting."""
    is_noted = _RECORDED in f"{change['old_value']}{change['new_value']}"
    return is_noted or change["field"].endswith("title") or is_proceeding(change["field"])


def is_proceeding(path: str) -> bool:
    """Return whether a notice's fact gives a price, a category or the council's vote, which have their own remedies."""
    return "-vote-" in path or path.rpartition("-")[2] in _PROCEEDINGS


def read_new_values(changes: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Return each field's last value in published changes; amounts are in fen."""
    return {change["field"]: change.get("fen", change["new_value"]) for change in changes}


def patch_facts(facts: Any, values: Mapping[str, Any], path: str = "") -> Any:
    """Return a copy of `facts` with `values` at paths such as ``milestones-0-amount``. Redacted text stays so."""
    if isinstance(facts, Mapping):
        return {key: patch_facts(item, values, f"{path}{key}-") for key, item in facts.items()}
    if isinstance(facts, list):
        return [patch_facts(item, values, f"{path}{index}-") for index, item in enumerate(facts)]
    return facts if facts == "" else values.get(path[:-1], facts)


def flatten_facts(facts: Any, path: str = "", about: str = "") -> Iterator[tuple[str, str, Any]]:
    """Yield (path, code of the listed proposal, value) for each single value, with paths as in `patch_facts`."""
    if isinstance(facts, Mapping):
        about = facts.get("proposal") or facts.get("code") or about if path else ""
        for key, item in facts.items():
            yield from flatten_facts(item, f"{path}{key}-", about)
    elif isinstance(facts, list):
        for index, item in enumerate(facts):
            yield from flatten_facts(item, f"{path}{index}-", about)
    else:
        yield path[:-1], about, facts
