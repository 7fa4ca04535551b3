"""Render the readable page of an evidence bundle: timeline, notices, ledger, objections and redactions."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from hashlib import sha256
from html import escape
from pathlib import Path
from string import Template
from typing import Any

from micro_projects.disclosure.facts.redactable_parts import put_together
from micro_projects.verification.verifying.readable.facts import (
    FactRenderer,
    format_instant,
    format_money,
    format_part_name,
    render_table,
)
from micro_projects.verification.verifying.readable.vocabulary import load_vocabulary
from micro_projects.verification.verifying.scope import is_other_batch

TEMPLATE = Path(__file__).with_name("page.html")
_REVISION = re.compile(rb'<meta name="page-revision" content="([1-9][0-9]{0,5})">')
_BACKGROUND_KINDS = ("calendar.", "people.", "roll.", "log.", "uptime.")
"""Kinds that the checks need but that are no part of a project's history."""
_SHOWN_ELSEWHERE = ("notice", "period", "pack", "postings")


@dataclass(frozen=True, slots=True)
class SignedLog:
    """One log of the bundle: its checkpoint, and the machine form of each disclosure in index order."""

    code: str
    size: int
    root: bytes
    keys: Sequence[bytes]
    """The public keys that signed the checkpoint."""
    forms: Iterable[Mapping[str, Any]]


@dataclass(frozen=True, slots=True)
class _Disclosure:
    log: str
    index: int
    kind: str
    subject: str
    issued_at: datetime
    sentence: str
    facts: Mapping[str, Any]
    files: Mapping[str, str]
    """Media type by part name."""
    redacted: Sequence[str]
    masked: Sequence[str]

    @property
    def link(self) -> str:
        return f'<a href="logs/{escape(self.log)}/disclosures/{self.index}.json">第 {self.index} 条</a>'


def read_revision(page: bytes) -> int | None:
    """Return the vocabulary revision stated in `index.html`; None for an older page without one."""
    match = _REVISION.search(page, 0, 1024)
    return int(match[1]) if match else None


def render_page(scope: str, logs: Sequence[SignedLog], revision: int) -> bytes:
    """Render a bundle's `index.html` from its signed entries.

    Use the wording of vocabulary `revision`; `scope` is a project's code or `PLACE/YEAR`.
    """
    vocabulary = load_vocabulary(revision)
    project = "" if "/" in scope else scope
    disclosures = [_read_form(log.code, form) for log in logs for form in log.forms]
    in_batch = [
        disclosure
        for disclosure in disclosures
        if not is_other_batch(scope, disclosure.kind, disclosure.subject)
    ]
    history = [disclosure for disclosure in in_batch if _is_history(disclosure, project)]
    background = [
        disclosure
        for disclosure in disclosures
        if is_other_batch(scope, disclosure.kind, disclosure.subject) or not _is_history(disclosure, project)
    ]
    place, _, slug = scope.partition("/")
    year, _, batch = slug.partition("B")
    period = f"{year}年第{batch}批" if batch else f"{year}年"
    page = Template(TEMPLATE.read_text(encoding="utf-8")).substitute(
        revision=revision,
        python=vocabulary.get("requires:python", "3.11"),  # as early revisions were published
        title=escape(
            f"{project} {_find_title(disclosures, project)}" if project else f"{place} {period}民生微实事"
        ),
        count=len(history),
        history="\n".join(_render_step(disclosure, vocabulary) for disclosure in history),
        notices=_render_notices(disclosures, vocabulary),
        postings=_render_postings(in_batch, vocabulary),
        objections=_render_objections(disclosures),
        redactions=_render_list([disclosure for disclosure in disclosures if disclosure.kind == "redaction"])
        or "<p>没有遮盖的内容。</p>",
        checkpoints="\n".join(_render_checkpoint(log) for log in logs),
        background=_render_list(background) or "<p>无。</p>",
    )
    return page.encode()


def _read_form(log: str, form: Mapping[str, Any]) -> _Disclosure:
    """Parse an entry's JSON form for the bundle's page.

    Use only what the entry's hash covers, in an order that does not depend on the file.
    """
    entry = json.loads(form["entry"])
    names = sorted(line["name"] for line in json.loads(form["manifest"])["parts"])
    given = {**form["parts"], **form.get("masked", {})}
    parts = {name: given[name] for name in names if given.get(name) is not None}
    texts = {name: part["text"] for name, part in parts.items() if "text" in part}
    return _Disclosure(
        log=log,
        index=form["index"],
        kind=entry["kind"],
        subject=entry["subject"] or "",
        issued_at=datetime.fromisoformat(entry["issued_at"]),
        sentence=texts.get("text", "（这句话已依法遮盖）"),
        facts=put_together(json.loads(texts.get("facts", "{}")), texts),
        files={name: part["media"] for name, part in parts.items() if name not in texts},
        redacted=[name for name in names if name not in parts],
        masked=sorted(form.get("masked", ())),
    )


def _is_history(disclosure: _Disclosure, project: str) -> bool:
    """Return whether an entry belongs in the timeline of `project` (empty for a cycle) rather than the background."""
    subject_kind, _, code = disclosure.subject.partition(":")
    if project and subject_kind in ("proposal", "project"):
        return f"{code}-".startswith(f"{project}-")
    return not disclosure.kind.startswith(_BACKGROUND_KINDS)


def _find_title(disclosures: Sequence[_Disclosure], project: str) -> str:
    """Return the project's title as last disclosed, on its own or in a notice's list of proposals."""
    for disclosure in reversed(disclosures):
        proposals = disclosure.facts.get("proposals")
        rows = [row for row in proposals if isinstance(row, dict)] if isinstance(proposals, list) else []
        records: list[Mapping[str, Any]] = [row for row in rows if row.get("proposal") == project]
        if disclosure.subject.partition(":")[2] == project:
            records.append(disclosure.facts)
        for record in records:
            text = record.get("text")
            if title := record.get("title") or (text.get("title") if isinstance(text, dict) else None):
                return str(title)
    return ""


def _name_kind(disclosure: _Disclosure, vocabulary: Mapping[str, str]) -> str:
    return escape(vocabulary.get(f"kind:{disclosure.kind}", disclosure.kind))


def _render_step(disclosure: _Disclosure, vocabulary: Mapping[str, str]) -> str:
    code = escape(disclosure.subject.partition(":")[2])
    byline = [format_instant(disclosure.issued_at), _name_kind(disclosure, vocabulary), code, disclosure.link]
    html = f'<p class="soft">{" · ".join(filter(None, byline))}</p>\n<p>{escape(disclosure.sentence)}</p>'
    for name, media in disclosure.files.items():
        path = escape(f"logs/{disclosure.log}/parts/{disclosure.index}/{name}")
        if media.startswith("image/"):
            html += f'<img src="{path}" alt="{escape(format_part_name(name, vocabulary))}">'
        else:
            html += f'<p class="soft"><a href="{path}">{escape(name)}</a></p>'
    for label, parts in (("已遮盖", disclosure.redacted), ("有文字被隐藏，所示为副本", disclosure.masked)):
        if names := "、".join(format_part_name(name, vocabulary) for name in parts):
            html += f'<p class="soft">{label}：{escape(names)}</p>'
    facts = {key: value for key, value in disclosure.facts.items() if key not in _SHOWN_ELSEWHERE}
    if details := FactRenderer(vocabulary, disclosure.kind).render_record(facts):
        html += f"<details><summary>详细内容</summary>{details}</details>"
    return f"<li>{html}</li>"


def _render_notices(disclosures: Sequence[_Disclosure], vocabulary: Mapping[str, str]) -> str:
    rows = []
    for disclosure in disclosures:
        period = disclosure.facts.get("period")
        if disclosure.kind.startswith("notice.") and isinstance(period, dict):
            ends = period.get("ends_at")
            rows.append(
                [
                    f"{_name_kind(disclosure, vocabulary)} "
                    f"{escape(str(disclosure.facts.get('notice', '')))}<br>{disclosure.link}",
                    format_instant(disclosure.issued_at),
                    escape(str(period.get("days") or "没有公示期")),
                    format_instant(datetime.fromisoformat(ends), is_deadline=True) if ends else "",
                ]
            )
    return render_table(("公示", "发布时间", "工作日", "截止时间"), rows) if rows else "<p>暂无公示。</p>"


def _render_postings(disclosures: Sequence[_Disclosure], vocabulary: Mapping[str, str]) -> str:
    rows: dict[int, list[str]] = {}
    for disclosure in disclosures:
        postings = disclosure.facts.get("postings")
        if not disclosure.kind.startswith("money.") or not isinstance(postings, list):
            continue
        for posting in postings:
            accounts = [
                escape(vocabulary.get(f"code:from:{posting[end]}", posting[end])) for end in ("from", "to")
            ]
            number = int(posting["number"])
            amount = format_money(posting["fen"])
            day = escape(disclosure.facts.get("happened_on", "")) or format_instant(disclosure.issued_at)
            rows.setdefault(number, [str(number), day, *accounts, amount, disclosure.link])
    headings = ("序号", "日期", "转出科目", "转入科目", "金额", "公开记录")
    return (
        render_table(headings, [rows[number] for number in sorted(rows)]) if rows else "<p>暂无资金记录。</p>"
    )


def _render_objections(disclosures: Sequence[_Disclosure]) -> str:
    by_code: dict[str, list[_Disclosure]] = {}
    for disclosure in disclosures:
        if disclosure.kind.startswith("objection.") and disclosure.facts:
            by_code.setdefault(str(disclosure.facts.get("objection", "")), []).append(disclosure)
    sections = [f"<h3>{escape(code)}</h3>{_render_list(steps)}" for code, steps in by_code.items()]
    return "\n".join(sections) or "<p>没有收到异议。</p>"


def _render_list(disclosures: Sequence[_Disclosure]) -> str:
    items = [
        f"<li>{format_instant(disclosure.issued_at)} {escape(disclosure.sentence)} {disclosure.link}</li>\n"
        for disclosure in disclosures
    ]
    return f"<ul>{''.join(items)}</ul>" if items else ""


def _format_fingerprint(key: bytes) -> str:
    """Return a public key's fingerprint as printed on notices: the first 16 bytes of its SHA-256, in groups of
    eight hex digits.

    `tlog.note` is not imported for this, because it needs the cryptography package.
    """
    return sha256(key).digest()[:16].hex(" ", 4)


def _render_checkpoint(log: SignedLog) -> str:
    lines = [("条目数", str(log.size)), ("根值", log.root.hex())]
    lines += [("密钥指纹", _format_fingerprint(key)) for key in sorted(set(log.keys))]
    items = "".join(f'<div><dt>{label}</dt><dd class="hash">{value}</dd></div>' for label, value in lines)
    body = f"<dl>{items}</dl>" if log.size else "<p>没有签名：这本日志已经停用。</p>"
    return f'<div class="box"><h3>日志 {escape(log.code)}</h3>{body}</div>'
