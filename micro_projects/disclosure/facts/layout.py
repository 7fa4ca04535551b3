"""Turn a log entry's JSON facts into lines, tables and cards, using lookup tables shared by all entry kinds.

All but stand-in values are shown; very long lists can be truncated on request. Raw JSON is never shown. Every key and
code in the schemas has a label; an unlabelled key is itself a code or a date.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from flask_babel import gettext as _

from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections.rules import NOTED_FIELDS
from micro_projects.disclosure.facts.corrected_price import read_money
from micro_projects.disclosure.facts.key_types import BOOLEANS, MAPS
from micro_projects.disclosure.facts.redactable_parts import RedactedText
from micro_projects.disclosure.facts.values import (
    DATE,
    NOWHERE,
    FactContext,
    FormattedFact,
    format_fact,
    get_format,
    label,
)
from micro_projects.kernel.disclosure import disclosure_codes, disclosure_facts
from micro_projects.kernel.payee_codes import get_official_code, is_reimbursement
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import day

__all__ = ["PERIOD", "FactBlock", "FormattedFact", "Table", "block", "format_fact", "overview", "with_titles"]

PERIOD = frozenset({"notice", "period"})
"""Fact keys about a notice's period, which the notice page shows separately."""
# In short mode, a list of more than `LONG` values is cut to its first `BEGINNING`.
LONG = 300
BEGINNING = 20
_FILE_FIELDS = ("photo", "file_id", "scan")
"""The correctable fields whose published values are the hashes of files."""
_RECEIPTS_CHECK = "票据和实际花费相符"  # zh only: as signed in E3


@dataclass(frozen=True, slots=True)
class Table:
    title: str
    columns: Sequence[tuple[str, str]]
    """A (label, style) pair per column."""
    rows: Sequence[Sequence[FormattedFact | None]]

    @property
    def hashed(self) -> list[int]:
        return sorted({n for row in self.rows for n, cell in enumerate(row) if cell and cell.kind == "hash"})


@dataclass(frozen=True, slots=True)
class FactBlock:
    """A titled group of formatted facts, with its tables and nested groups."""

    title: str = ""
    lines: Sequence[tuple[str, FormattedFact]] = ()
    prose: Sequence[tuple[str, FormattedFact]] = ()
    tables: Sequence[Table] = ()
    inner: Sequence[FactBlock] = field(default=())
    versions: str = ""
    """The proposal's code if these facts quote a version of its text; otherwise empty."""

    @property
    def empty(self) -> bool:
        return not (self.lines or self.prose or self.tables or self.inner)


def block(
    facts: Mapping[str, Any],
    title: str = "",
    without: frozenset[str] = frozenset(),
    at: FactContext = NOWHERE,
    *,
    short: bool = False,
) -> FactBlock:
    """Format a log entry's `facts` as a `FactBlock` of labelled lines and tables, omitting empty values and the keys in
    `without`.

    `at` is the entry kind and parent key, which select the labels. `short` truncates very long lists.
    """
    lines: list[tuple[str, FormattedFact]] = []
    prose: list[tuple[str, FormattedFact]] = []
    tables: list[Table] = []
    inner: list[FactBlock] = []
    without = without | _find_generated_keys(facts)
    days = _build_calendar_table(facts)
    if days:
        tables.append(days)
        without = without | {"days", "names"}
    for key, value in sorted(facts.items(), key=lambda pair: _get_fact_sort_key(pair[0], at)):
        if key in without or _is_empty_fact(value) or (key, value) == ("estimate", 0):  # 0: left to staff
            continue
        # show a proposal's text inline rather than as a nested block
        if key == "text" and isinstance(value, dict):
            corrected = {
                name: facts[name] for name in ("title", *NOTED_FIELDS) if facts.get(name) and name in value
            }
            text_block = block(value | corrected, at=at.under(key))
            lines += text_block.lines
            prose += text_block.prose
        elif (at.kind, key) == ("correction", "changes") and all("field_label" in row for row in value):
            tables.append(build_changes_table(value))
        elif isinstance(value, dict):
            inner.append(_build_nested_block(key, value, at))
        elif isinstance(value, list) and all(isinstance(row, dict) for row in value):
            _append_table_or_blocks(key, value, at, tables, inner, short)
        elif isinstance(value, list):
            lines.append(
                (
                    label(key, at),
                    FormattedFact((_format_truncated_list if short else _format_inline)(key, value, at)),
                )
            )
        else:
            fact = _format_return(facts) if key == "outcome" else None
            fact = fact or format_fact(key, value, at)
            (prose if fact.kind == "prose" else lines).append((label(key, at), fact))
    return FactBlock(title, lines, prose, tables, inner, _get_versioned_proposal_code(facts))


def _find_generated_keys(facts: Mapping[str, Any]) -> set[str]:
    """Return the keys whose values only stand in for a credit code, an invoice or a signed contract."""
    keys = {
        key for key in ("credit_code", "issuer") if key in facts and not get_official_code(str(facts[key]))
    }
    invoice = facts.get("invoice")
    payee = facts.get("contractor")
    if isinstance(invoice, dict) and is_reimbursement(invoice.get("issuer")):
        keys.add("invoice")
    if "signed_on" in facts and isinstance(payee, dict) and is_reimbursement(payee.get("credit_code")):
        keys |= {"number", "signed_on", "starts_on", "ends_on", "milestones", "advance"}
        keys |= {"penalty_share", "penalty_most_share", "retention_share"}
    return keys | find_contract_stand_ins(facts)


def find_contract_stand_ins(facts: Mapping[str, Any]) -> set[str]:
    """Return the keys to hide in E3 or E4 of a purchase on receipts, which has no contract to be late under."""
    checks = facts.get("checks") if "days_late" in facts else None
    has_receipts = any(check.get("text") == _RECEIPTS_CHECK for check in checks or ())
    return {"contracted", "days_late"} if has_receipts or facts.get("reply") == "reimbursed" else set()


def build_changes_table(changes: Sequence[Mapping[str, Any]]) -> Table:
    """Return a correction's changes as a table of old and new values."""
    rows = [
        [
            FormattedFact(f"{change.get('field_of', '')} {_(change['field_label'])}".strip()),
            *(_format_changed_value(change, key) for key in ("old_value", "new_value")),
        ]
        for change in changes
    ]
    return Table(
        label("changes"), [(label(key), "text") for key in ("field_label", "old_value", "new_value")], rows
    )


def _format_changed_value(change: Mapping[str, Any], key: str) -> FormattedFact | None:
    """Format a correction's old or new value. It is never styled as a hash, which would fold its column away."""
    name = change.get("field")
    if name in _FILE_FIELDS and change.get(key) != "":  # a dossier leaves out the files' hashes
        return FormattedFact(_("原文件") if key == "old_value" else _("已换为新文件"))
    last = str(name).rpartition("-")[2]
    fact = _format_cell(
        last if last in ("kind", "cast", "party", "level", "choice", "left_why", "work_status") else key,
        change.get(key),
    )
    return FormattedFact(fact.text) if fact and fact.kind == "hash" else fact


def _format_return(facts: Mapping[str, Any]) -> FormattedFact | None:
    """Return the outcome of a proposal returned at prior review, whose state would read as a failed screening."""
    return FormattedFact(_("前置审议退回")) if facts.get("ground") == "prior_review" else None


def _get_versioned_proposal_code(facts: Mapping[str, Any]) -> str:
    """Return the proposal's code if the facts quote a version of its text, otherwise an empty string."""
    code = facts.get("proposal")
    return code if isinstance(code, str) and "version" in facts and "text" in facts else ""


def _build_calendar_table(facts: Mapping[str, Any]) -> Table | None:
    """Return a table of holidays and working weekends, or None if the facts do not describe a calendar."""
    days = facts.get("days")
    names = facts.get("names")
    if not isinstance(days, dict) or not isinstance(names, dict) or not all(map(DATE.fullmatch, days)):
        return None
    rows = [
        [
            FormattedFact(_format_map_key("days", on, NOWHERE)),
            _format_map_value("days", is_working_day, NOWHERE),
            _format_cell("name", names.get(on), NOWHERE),
        ]
        for on, is_working_day in sorted(days.items())
    ]
    columns = [(_("日期"), "text"), (_("上班或放假"), "text"), (_("调整事由"), "text")]
    return Table(_("放假及调休上班日期"), columns, rows)


def with_titles(facts: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy of a public log entry's data, adding the proposal's `title` to each row of its `projects` list.

    The log stores only codes and text hashes, so titles are looked up by code (None if unknown); a row's own title
    is kept. The copy is unchanged if `projects` is not a list of dicts with codes or no title lookup is registered.
    """
    projects = facts.get("projects")
    rows = [row for row in projects if isinstance(row, dict)] if isinstance(projects, list) else []
    codes = [row["code"] for row in rows if isinstance(row.get("code"), str)]
    if (
        not codes
        or len(rows) != len(projects or ())
        or not disclosure_hookspecs.get_proposal_titles.is_implemented()
    ):
        return dict(facts)
    titles = disclosure_hookspecs.get_proposal_titles(codes)
    return {**facts, "projects": [{"title": titles.get(row.get("code", "")), **row} for row in rows]}


def _is_empty_fact(value: Any) -> bool:
    """Return whether a fact is empty and should be omitted. Redacted values do not count as empty."""
    return not isinstance(value, RedactedText) and value in (None, "", [], {})


FIRST = (
    "title",
    "name",
    "role",
    "text",
    "code",
    "proposal",
    "outcome",
    "prior_review",
    "ground",
    "ground_text",
    "reason",
    "kind",
    "estimate",
    "price",
    "cost",
)
LAST = ("version", "text_hash", "frozen_hash", "pack_hash", "population", "log_root", "seed", "public_key")


def _get_fact_sort_key(key: str, context: FactContext) -> tuple[int, str]:
    """Return the sort key that orders a log entry's fact for display: the column order set for the entry kind or
    parent key in `context`, then common keys, the rest alphabetically, and hashes last.
    """
    columns = disclosure_facts.order_at.get(context.named, ())
    if key in columns:
        return columns.index(key) - len(columns), key
    if key in FIRST:
        return FIRST.index(key), key
    return len(FIRST) + 1 + (LAST.index(key) + 1 if key in LAST else 0), key


def _format_inline(key: str, value: Any, context: FactContext) -> str:
    """Format a value, including nested lists and dicts, as one line of text."""
    if isinstance(value, list):
        return str(_("、").join(_format_inline(key, item, context) for item in value))
    if isinstance(value, dict):
        return str(
            _("、").join(
                f"{label(name)} {_format_inline(name, item, context)}" for name, item in value.items()
            )
        )
    return format_fact(key, value, context).text


def _format_truncated_list(key: str, values: list[Any], context: FactContext) -> str:
    """A very long list shows only its first items and its length."""
    if len(values) <= LONG:
        return _format_inline(key, values, context)
    first = _format_inline(key, values[:BEGINNING], context)
    return str(_("%(first)s……共%(n)d个，完整列表见本条公开记录的 JSON 数据。", first=first, n=len(values)))


def _build_nested_block(key: str, value: Mapping[str, Any], context: FactContext) -> FactBlock:
    if key in MAPS or key in BOOLEANS:
        lines = [
            (_format_map_key(key, name, context), _format_map_value(key, item, context))
            for name, item in sorted(value.items())
        ]
        return FactBlock(label(key), lines)
    if key in disclosure_codes:  # keyed by random draw codes: show what each represents
        return FactBlock(
            label(key), [(name, format_fact(key, item, context)) for name, item in sorted(value.items())]
        )
    return block(value, label(key), at=context.under(key))


def _format_map_key(key: str, map_key: str, context: FactContext) -> str:
    """Return the label of a key. `map_key` is a date or code in the dict under `key` in a log entry's facts."""
    if DATE.fullmatch(map_key):
        return day(datetime.fromisoformat(map_key).date())
    return str(_(disclosure_codes.word(MAPS[key], map_key, context.kind) or map_key))


def _format_map_value(key: str, value: Any, context: FactContext) -> FormattedFact:
    """Format one value of a dict in an entry's facts.

    The dict's own name, `key`, decides whether the value is money or a labelled boolean.
    """
    if isinstance(value, bool) and key in BOOLEANS:
        return FormattedFact(_(BOOLEANS[key][0 if value else 1]))
    if key == "balances" and isinstance(value, int):  # double entry makes a source of money negative
        value = abs(value)
    return format_fact("fen" if get_format(key) == "money" else key, value, context)


def _append_table_or_blocks(
    key: str,
    rows: Sequence[Mapping[str, Any]],
    context: FactContext,
    tables: list[Table],
    inner: list[FactBlock],
    short: bool,
) -> None:
    """Append one table to `tables` if the dicts are flat, otherwise one block per dict to `inner`."""
    if all(not isinstance(item, dict | list) for row in rows for item in row.values()):
        tables.append(table(key, rows, context))
        return
    heading_keys = frozenset({"title", "proposal"}) if all(heading(row) for row in rows) else frozenset[str]()
    row_context = context.under(key)
    inner += [
        block(row, heading(row) or f"{label(key)} {n}", heading_keys, row_context, short=short)
        for n, row in enumerate(rows, 1)
    ]


def table(key: str, rows: Sequence[Mapping[str, Any]], at: FactContext = NOWHERE) -> Table:
    """Build a table from dicts of scalar values, with a column for each key that has a value in any row."""
    row_context = at.under(key)
    keys = sorted(
        {column for row in rows for column, value in row.items() if value is not None},
        key=lambda column: _get_fact_sort_key(column, row_context),
    )
    kinds = [
        "money" if get_format(column) == "money" else "number" if _is_integer_column(column, rows) else "text"
        for column in keys
    ]
    cells = [[_format_cell(column, row.get(column), row_context) for column in keys] for row in rows]
    return Table(
        label(key),
        [(label(column, row_context), kind) for column, kind in zip(keys, kinds, strict=True)],
        cells,
    )


def _is_integer_column(key: str, rows: Sequence[Mapping[str, Any]]) -> bool:
    values = [row[key] for row in rows if row.get(key) is not None]
    return bool(values) and all(type(value) is int for value in values)


def _format_cell(key: str, value: Any, context: FactContext = NOWHERE) -> FormattedFact | None:
    return None if _is_empty_fact(value) else format_fact(key, value, context)


def overview(facts: Mapping[str, Any]) -> Table | None:
    """Return a summary table of a notice's proposals for its page and printout, or None if it lists none."""
    proposals = facts.get("proposals")
    rows = [row for row in proposals if isinstance(row, dict)] if isinstance(proposals, list) else []
    if not rows:
        return None
    lines = [_build_overview_row(row) for row in rows]
    used_columns = [column for column in range(len(_COLUMNS)) if any(line[column] for line in lines)]
    columns = [(_(_COLUMNS[column][0]), _COLUMNS[column][1]) for column in used_columns]
    return Table(_("提案一览"), columns, [[line[column] for column in used_columns] for line in lines])


_COLUMNS = (
    (N_("名称"), "text"),
    (N_("编号"), "text"),
    (N_("结果"), "text"),
    (N_("理由"), "text"),
    (N_("金额"), "money"),
    (N_("议事会表决"), "text"),
)


def _build_overview_row(row: Mapping[str, Any]) -> list[FormattedFact | None]:
    """Return title, code, outcome, reason, amount and council vote, with None for empty cells."""
    text = row["text"] if isinstance(row.get("text"), dict) else {}
    amount = row.get("price") or row.get("estimate") or text.get("estimate") or None
    reason = _("：").join(
        format_fact(name, row[name]).text for name in ("ground", "ground_text", "reason") if row.get(name)
    )
    title = str(row.get("title") or text.get("title") or row.get("proposal") or "—")
    return [
        FormattedFact(_("%(title)s（居委会提案）", title=title) if row.get("by_committee") else title),
        _format_cell("proposal", row.get("proposal")),
        _format_return(row) or _format_cell("outcome", row.get("outcome")),
        FormattedFact(reason) if reason else None,
        FormattedFact(str(read_money(amount)), "money") if isinstance(amount, int) else None,
        _format_vote_counts(row.get("vote")),
    ]


def _format_vote_counts(vote: Any) -> FormattedFact | None:
    if not isinstance(vote, dict) or not all(
        isinstance(vote.get(choice), int) for choice in ("yes", "no", "abstain")
    ):
        return None
    return FormattedFact(
        _(
            "赞成%(yes)d、反对%(no)d、弃权%(abstain)d",
            **{choice: vote[choice] for choice in ("yes", "no", "abstain")},
        )
    )


def heading(row: Mapping[str, Any]) -> str:
    """Return the heading of a fact card: the row's code and title, or an empty string if it has neither."""
    text = row.get("text")
    title = row.get("title") or (text.get("title") if isinstance(text, dict) else "") or row.get("name") or ""
    code = row.get("proposal") or row.get("code") or ""
    return f"{code} {title}".strip()
