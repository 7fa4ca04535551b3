"""Check the readable page of an older bundle, which cannot be regenerated.

Each row's sentence and figures are looked up in the entries that the row links to. That catches crude edits
only, so the report always calls such a page unauthenticated.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from hashlib import sha256
from html.parser import HTMLParser
from typing import Any

from micro_projects.disclosure.facts.redactable_parts import whole_facts
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

PAGE = "index.html"
_ENTRY = re.compile(r"logs/([^/]+)/disclosures/([0-9]{1,16})\.json")
_WORD = re.compile(r"¥?[A-Za-z0-9]+(?:[.,_-][A-Za-z0-9]+)*", re.ASCII)
_FIGURE = re.compile(r"[0-9]")
_LARGE = re.compile(r"¥|[0-9]{3}")
_LABELS = frozenset({"caption", "dt", "h4", "th"})
"""Tags that hold labels, such as "1 to 5 points". Only amounts and large numbers are checked in them."""
_TIME = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}(?:T[0-9:.]{5,15}(?:Z|[+-][0-9]{2}:[0-9]{2})?)?")
_ZONE = timezone(timedelta(hours=8))
"""Pages use China's time zone."""
EntryKey = tuple[str, int]


@dataclass
class _Row:
    """A table row or list item of the page: its text, its labels and the entries it links to."""

    tag: str
    words: list[str] = field(default_factory=list)
    labels: list[str] = field(default_factory=list)
    about: list[EntryKey] = field(default_factory=list)


class _RowParser(HTMLParser):
    """An HTML parser that collects top-level table rows and list items, with all other text in `outside`."""

    def __init__(self) -> None:
        super().__init__()
        self.rows: list[_Row] = []
        self.outside = _Row("")
        self._deep: list[str] = []
        self._silent = self._label = False

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self._silent = tag in ("style", "script")
        self._label = tag in _LABELS
        if tag in ("li", "tr"):
            if not self._deep:
                self.rows.append(_Row(tag))
            self._deep.append(tag)
        match = _ENTRY.fullmatch(dict(attrs).get("href") or "") if tag == "a" else None
        if match and self._deep:
            self.rows[-1].about.append((match[1], int(match[2])))

    def handle_endtag(self, tag: str) -> None:
        self._silent = self._label = False
        if self._deep and tag == self._deep[-1]:
            self._deep.pop()

    def handle_data(self, data: str) -> None:
        row = self.rows[-1] if self._deep else self.outside
        if not self._silent:
            (row.labels if self._label else row.words).append(data)


def compare_figures(case: VerificationRun, page: bytes) -> Iterator[ReportLine]:
    """Yield report lines from comparing each row of an older evidence bundle's HTML page with the log entries it
    links to.

    Entries that the page leaves out are faults, and the page is always reported as unauthenticated.
    """
    try:
        parser = _RowParser()
        parser.feed(page.decode("utf-8"))
        parser.close()
    except UnicodeError:
        yield fault(PAGE, "malformed", key="UTF-8")
        return
    published = {
        (log.id, entry.index): (entry, parts) for log in case.logs.values() for entry, parts in log.told
    }
    for row in parser.rows:
        yield from _check_row(row, published)
    yield from _check_text_outside_rows(
        case, parser.outside, b"".join(part for _, parts in published.values() for part in parts.values())
    )
    linked_keys = {key for row in parser.rows for key in row.about}
    for log, index in sorted(published.keys() - linked_keys):
        yield fault(PAGE, "page_lacks", log=log, index=index)
    yield report_unchecked(PAGE, "page_words")


def _check_row(
    row: _Row, published: Mapping[EntryKey, tuple[Entry, Mapping[str, bytes]]]
) -> Iterator[ReportLine]:
    """A row's figures and summary must be in the log entries that it links to."""
    for log, index in row.about:
        if (log, index) not in published:
            yield fault(PAGE, "page_absent", log=log, index=index)
            return
    linked_entries = [published[key] for key in row.about]
    row_text = "".join(row.words)
    allowed = set[str]().union(*(_collect_allowed_tokens(entry, parts) for entry, parts in linked_entries))
    entries = ", ".join(f"{log} {index}" for log, index in row.about) or "—"
    figures = [word for word in _WORD.findall(" ".join(row.words)) if _FIGURE.search(word)]
    figures += [word for word in _WORD.findall(" ".join(row.labels)) if _LARGE.search(word)]
    for word in figures:
        if word not in allowed:
            yield fault(PAGE, "page_figure", figure=word, entries=entries)
    if row.tag == "li":
        for entry, parts in linked_entries[:1]:
            if "text" in parts and _remove_whitespace(parts["text"].decode()) not in _remove_whitespace(
                row_text
            ):
                yield fault(PAGE, "page_sentence", log=entry.log, index=entry.index)
    yield Checked(len(linked_entries))


def _check_text_outside_rows(case: VerificationRun, row: _Row, disclosed: bytes) -> Iterator[ReportLine]:
    """Check that amounts, roots and key hashes outside the page's rows also occur in the logs."""
    heads = "".join(log.head.root.hex() for log in case.logs.values() if log.head)
    for word in _WORD.findall(" ".join([*row.words, *row.labels])):
        wrong_root = len(word) == 64 and word not in heads
        if ("¥" in word and word.encode() not in disclosed) or (wrong_root and not _is_key(case, word)):
            yield fault(PAGE, "page_figure", figure=word, entries="—")


def _is_key(case: VerificationRun, word: str) -> bool:
    """Return whether `word` is the hex SHA-256 of one of the logs' keys."""
    return any(word == sha256(key).hexdigest() for log in case.logs.values() for key in log.keys)


def _remove_whitespace(text: str) -> str:
    return "".join(text.split())


def _collect_allowed_tokens(entry: Entry, parts: Mapping[str, bytes]) -> set[str]:
    """Return every word and number, however formatted, that the page may show for a log entry."""
    facts = whole_facts(parts)
    texts = [entry.subject, str(entry.index), entry.issued_at.isoformat(), *parts]
    texts += [body.decode() for name, body in parts.items() if name != "facts"]
    texts += [word for name in entry.withheld for word in (name, *name.split("-"))]
    numbers: set[int] = set()
    _collect_json_values(facts, texts, numbers)
    all_text = " ".join(texts)
    tokens = set(_WORD.findall(all_text))
    for iso_time in _TIME.findall(all_text):
        tokens |= _list_time_tokens(iso_time)
    for number in numbers:
        magnitude = abs(number)
        tokens |= {
            str(magnitude),
            f"{magnitude / 100:g}",
            f"{magnitude / 10:.1f}",
            f"¥{magnitude // 100:,}.{magnitude % 100:02d}",
        }
    return tokens


def _collect_json_values(value: Any, texts: list[str], numbers: set[int]) -> None:
    if isinstance(value, dict):
        texts += value
        for item in value.values():
            _collect_json_values(item, texts, numbers)
    elif isinstance(value, list):
        for item in value:
            _collect_json_values(item, texts, numbers)
    elif isinstance(value, int):
        numbers.add(int(value))
    elif isinstance(value, str):
        texts.append(value)


def _list_time_tokens(iso_time: str) -> set[str]:
    """Return the numbers that may appear when an ISO time is displayed, including the previous day's for deadlines."""
    try:
        at = datetime.fromisoformat(iso_time)
        at = at.astimezone(_ZONE) if at.tzinfo else at
        days = (at, at - timedelta(days=1))
    except ValueError, OverflowError:
        return set()
    numbers = {str(number) for day in days for number in (day.year, day.month, day.day)}
    return numbers | {f"{at:%H}", f"{at:%M}", str(at.hour), "24", "00"}
