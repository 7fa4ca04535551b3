"""Render the facts of one disclosure as HTML: definition lists for values, tables for lists of flat records."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta, timezone
from html import escape
from typing import Any

from micro_projects.disclosure.facts.redactable_parts import RedactedText

CHINA = timezone(timedelta(hours=8))
_INSTANT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)", re.ASCII)
_DATE = re.compile(r"\d{4}-\d\d-\d\d", re.ASCII)
_MONTH = re.compile(r"(\d{4})-(\d\d)", re.ASCII)


def format_money(fen: int) -> str:
    """Format an amount in fen as yuan, such as `¥1,234.50`."""
    return f"{'-' if fen < 0 else ''}¥{abs(fen) // 100:,}.{abs(fen) % 100:02d}"


def format_date(day: date) -> str:
    """Format a date in Chinese, with its weekday."""
    return f"{day.year}年{day.month}月{day.day}日 周{'一二三四五六日'[day.weekday()]}"


def format_instant(instant: datetime, *, is_deadline: bool = False) -> str:
    """Format in China's time zone. A deadline at midnight is written as 24:00 of the day before."""
    local = instant.astimezone(CHINA)
    if is_deadline and (local.hour, local.minute) == (0, 0):
        return f"{format_date(local - timedelta(days=1))} 24:00"
    return f"{format_date(local)} {local:%H:%M}"


def format_part_name(name: str, vocabulary: Mapping[str, str]) -> str:
    """Return the display name of a log entry's content part, such as `photo-2`, or `name` itself if it has none."""
    stem, _, number = name.partition("-")
    label = vocabulary.get(f"part:{stem}")
    return f"{label}{number}" if label else name


def render_table(headings: Sequence[str], rows: Sequence[Sequence[str]], caption: str = "") -> str:
    """Return an HTML table. Headings and caption are escaped here; cells must already be HTML."""
    head = "".join(f'<th scope="col">{escape(heading)}</th>' for heading in headings)
    body = "".join(f"<tr>{''.join(f'<td>{cell}</td>' for cell in row)}</tr>\n" for row in rows)
    title = f"<caption>{escape(caption)}</caption>" if caption else ""
    return (
        f'<div class="scroll"><table>{title}<thead><tr>{head}</tr></thead><tbody>{body}</tbody></table></div>'
    )


@dataclass(frozen=True, slots=True)
class FactRenderer:
    """Renders facts of one kind of disclosure; a key's label can depend on the key it is nested under."""

    vocabulary: Mapping[str, str]
    kind: str
    parent: str = ""

    def render_record(self, facts: Mapping[str, Any]) -> str:
        """Return HTML for every non-empty fact: plain values first, then nested records and lists."""
        lines = []
        sections = []
        for key in sorted(facts, key=self._rank_key):
            value = facts[key]
            if not isinstance(value, RedactedText) and value in (None, "", [], {}):
                continue
            if isinstance(value, dict):
                sections.append(self._render_section(key, value))
            elif isinstance(value, list) and all(isinstance(row, dict) for row in value):
                sections.append(self._render_rows(key, value))
            else:
                label = self._find_label(key)
                text = self.format_value(key, value)
                lines.append(f"<div><dt>{escape(label)}</dt><dd>{escape(text)}</dd></div>")
        return (f"<dl>{''.join(lines)}</dl>" if lines else "") + "".join(sections)

    def format_value(self, key: str, value: Any) -> str:
        """Return a value as plain text: codes as their names, fen as yuan, instants in local time."""
        if isinstance(value, list):
            return "、".join(self.format_value(key, item) for item in value)
        if isinstance(value, dict):
            return "、".join(
                f"{self._find_label(item_key)} {self.format_value(item_key, value[item_key])}"
                for item_key in sorted(value)
            )
        if isinstance(value, bool):
            fallback = "是" if value else "否"
            return self.vocabulary.get(f"boolean:{self.parent}:{value}", fallback)
        if isinstance(value, int):
            return self._format_number(key, value)
        return "—" if value is None else self._format_text(key, value)

    def _render_section(self, key: str, record: Mapping[str, Any]) -> str:
        inner = replace(self, parent=key).render_record(record)
        return f'<section class="inner"><h4>{escape(self._find_label(key))}</h4>{inner}</section>'

    def _render_rows(self, key: str, rows: Sequence[Mapping[str, Any]]) -> str:
        """Return HTML for a list of records: a table if they are flat, otherwise a section each."""
        if any(isinstance(value, dict | list) for row in rows for value in row.values()):
            return "".join(self._render_section(key, row) for row in rows)
        inner = replace(self, parent=key)
        columns = sorted({name for row in rows for name in row if row[name] is not None}, key=inner._rank_key)
        cells = [[escape(inner.format_value(name, row.get(name))) for name in columns] for row in rows]
        return render_table([inner._find_label(name) for name in columns], cells, self._find_label(key))

    def _look_up(self, table: str, key: str) -> str | None:
        """Return what the vocabulary says of a fact's key, or None.

        `table` is `label`, `order` or `format`; a value specific to the parent key or kind wins.
        """
        position = self.parent or self.kind
        return self.vocabulary.get(f"{table}:{position}:{key}") or self.vocabulary.get(f"{table}:{key}")

    def _find_code_name(self, key: str, code: str) -> str | None:
        family = self.kind.partition(".")[0]
        return self.vocabulary.get(f"code:{family}.{key}:{code}") or self.vocabulary.get(f"code:{key}:{code}")

    def _rank_key(self, key: str) -> tuple[int, str]:
        return int(self._look_up("order", key) or 0), key

    def _find_label(self, key: str) -> str:
        if _DATE.fullmatch(key):
            return format_date(date.fromisoformat(key))
        if codes := self.vocabulary.get(f"keyed-by:{self.parent}"):
            return self._find_code_name(codes, key) or key
        return self._look_up("label", key) or key

    def _format_number(self, key: str, number: int) -> str:
        """Format an integer as money, a change, a percentage or tenths, as the vocabulary specifies for its key."""
        by_code = f"keyed-by:{self.parent}" in self.vocabulary
        match self._look_up("format", self.parent if by_code else key):
            case "money":
                return format_money(abs(number) if f"unsigned:{self.parent}" in self.vocabulary else number)
            case "change":
                return f"{'+' if number > 0 else ''}{format_money(number)}"
            case "percent":
                return f"{number / 100:g}%"
            case "tenths":
                return f"{number / 10:.1f}"
        return str(number)

    def _format_text(self, key: str, text: str) -> str:
        """Format a string as a redaction placeholder, code label, time or date, or else return it unchanged."""
        if isinstance(text, RedactedText):
            return "（已依法遮盖）"
        if name := self._find_code_name(key, text) or self._find_code_name(self.parent, text):
            return name
        # Each of these formats applies only from the vocabulary revision that lists it.
        match self._look_up("format", key):
            case "month" if month := _MONTH.fullmatch(text):
                return f"{month[1]}年{int(month[2])}月"
            case "subject" if ":" in text:
                kind, _, code = text.partition(":")
                return f"{self.vocabulary.get(f'subject:{kind}', kind)} {code}"
            case "part":
                return format_part_name(text, self.vocabulary)
        try:
            if _INSTANT.fullmatch(text):
                is_deadline = self._look_up("format", key) == "deadline"
                return format_instant(datetime.fromisoformat(text), is_deadline=is_deadline)
            if _DATE.fullmatch(text):
                return format_date(date.fromisoformat(text))
        except ValueError, OverflowError:
            pass  # user text that only looks like a date
        return text
