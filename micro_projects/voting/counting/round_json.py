"""Read and write a complete round as JSON: frozen parameters, every record and the result, enough for a recount.

Amounts are decimal strings in the file's currency, so nothing is rounded. Ballots are written one per line, sorted
by random id. See docs/reference/round-files.md.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction
from hashlib import sha256
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.voting.counting.declared_terms import (
    BAD_TERMS,
    DeclaredTerms,
    parse_terms,
    serialize_terms,
)
from micro_projects.voting.counting.figures import decimal, parse_exact
from micro_projects.voting.counting.round_data import Ballot, Form, Number, Project, distinct
from micro_projects.voting.counting.round_file import PublishedProject, RoundFile
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.rules import Count

FORMAT = "micro-projects round 1"
_FORMS: Mapping[str, Form] = {"approval": "approval", "ranked": "ranked", "points": "points"}
_NEXT_STEP = N_("请改正该处后重新计票，格式说明见 docs/reference/round-files.md。")


def _define_refusal(code: str, message: str) -> Refusal:
    return Refusal(f"json_{code}", message, _NEXT_STEP, 422)


NOT_JSON = _define_refusal("not_json", N_("第 %(line)s 行不是有效的 JSON：%(detail)s。"))
TEXT = _define_refusal("text", N_("第 %(line)s 行：%(where)s 须为文本。"))
LIST = _define_refusal("list", N_("第 %(line)s 行：%(where)s 须为列表。"))
OBJECT = _define_refusal("object", N_("第 %(line)s 行：%(where)s 须为一组键值对。"))
FIGURE = _define_refusal("figure", N_("第 %(line)s 行：%(where)s 须为不小于 0 的数字。"))
PROJECT = _define_refusal("project", N_("第 %(line)s 行：%(where)s 含有文件中未列出的项目。"))
NEW = _define_refusal("new", N_("第 %(line)s 行：%(where)s 为空或重复。"))
KNOWN_FORMAT = _define_refusal("format", N_("第 %(line)s 行：该文件不是本系统生成的轮次文件。"))
KNOWN_FORM = _define_refusal("form", N_("第 %(line)s 行：选票形式须为 approval、ranked 或 points。"))
POINTS = _define_refusal("points", N_("第 %(line)s 行：%(where)s 的分数个数与所选项目数不一致。"))


@dataclass(frozen=True, slots=True)
class Record:
    """A cast-vote record: its random id, its ballot and the hash of its receipt."""

    id: str
    ballot: Ballot
    receipt: str = ""


def write_json(
    counted: Count,
    about: Mapping[str, str],
    records: Sequence[Record],
    *,
    unit: int = 1,
    more: Mapping[str, Any] | None = None,
) -> str:
    """Return a counted round as the text of a JSON round file.

    `about`: description, currency, dates and so on. `unit`: minor units per currency unit. `more`: extra top-level
    keys, ignored when counting.
    """
    data = counted.data
    rule = counted.rule
    step = Fraction(1 if rule.step is None else rule.step) / unit
    min_score = counted.allocation.threshold if rule.name.startswith("greedy") else rule.min_score
    terms = DeclaredTerms(
        Rule(rule.name, min_score, rule.exclusive, rule.overshoot, step, Fraction(rule.whole) / unit),
        counted.standing.ties,
        data.borda_top,
    )
    head = {
        "format": FORMAT,
        "about": dict(about),
        "form": data.form,
        "budget": decimal(Fraction(data.budget) / unit),
        "terms": serialize_terms(terms),
        **(more or {}),
    }
    lines = [f'"{key}": {_dump_json(value)}' for key, value in head.items()]
    lines += [
        _format_list_member(
            "projects", [_serialize_project(counted, project, unit) for project in data.projects]
        )
    ]
    lines += [
        _format_list_member(
            "ballots", [_serialize_ballot(record) for record in sorted(records, key=lambda record: record.id)]
        )
    ]
    return "{\n" + ",\n".join(lines) + "\n}\n"


def _dump_json(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _format_list_member(key: str, rows: Sequence[Mapping[str, Any]]) -> str:
    items = ",\n".join(_dump_json(row) for row in rows)
    return f'"{key}": [\n{items}\n]' if rows else f'"{key}": []'


def _serialize_project(result: Count, project: Project, unit: int) -> dict[str, Any]:
    entry: dict[str, Any] = {
        "id": project.id,
        "cost": decimal(Fraction(project.cost) / unit),
        "name": project.name,
        "votes": result.votes[project.id],
        "score": str(Fraction(result.scores[project.id])),
        "funded": project.id in result.winners,
    }
    if project.withdrawn:
        entry["withdrawn"] = True
    return entry


def _serialize_ballot(record: Record) -> dict[str, Any]:
    entry: dict[str, Any] = {"id": record.id, "choices": list(record.ballot.projects)}
    if record.ballot.points:
        entry["points"] = [str(Fraction(points)) for points in record.ballot.points]
    if record.receipt:
        entry["receipt"] = record.receipt
    return entry


def is_json(source: bytes) -> bool:
    """Return whether a round file is JSON rather than Pabulib, judging by its first character."""
    return source[:64].lstrip(b"\xef\xbb\xbf \t\r\n").startswith(b"{")


def read_json(source: bytes) -> RoundFile:
    """Parse a JSON round file. Raises `Refused`, naming the line, if anything the count needs is invalid."""
    reader = _JsonValidator(*_parse_json(source))
    document = reader.keys(reader.value, "…")
    reader.need(document.get("format") == FORMAT, "format", KNOWN_FORMAT)
    reader.need(str(document.get("form")) in _FORMS, "form", KNOWN_FORM)
    form = _FORMS[document["form"]]
    metadata = reader.keys(document.get("about", {}), "about")
    meta = {key: reader.text(value, f"about.{key}") for key, value in metadata.items()}
    terms = parse_terms(document.get("terms"), reader.line('"terms"'))
    published = tuple(reader.projects(document.get("projects")))
    ids = {row.project.id for row in published}
    ballots = tuple(reader.ballots(document.get("ballots"), ids, form))
    longest = max((len(ballot.projects) for ballot in ballots), default=0)
    top = terms.borda_top if form == "ranked" else None
    fits = top is None or longest <= top
    require(fits, BAD_TERMS, line=reader.line('"terms"'), what="borda_top")
    meta |= {"rule": terms.rule.name, "vote_type": form}
    budget = reader.amount(document.get("budget"), "budget")
    digest = sha256(source).hexdigest()
    return RoundFile(meta, published, distinct(ballots), budget, form, (), digest, terms, top)


def _parse_json(source: bytes) -> tuple[Any, str]:
    """Parse UTF-8 JSON, keeping decimals as strings; return the value and the text. Raises `Refused` if invalid."""
    try:
        text = source.decode("utf-8-sig")
        return json.loads(text, parse_float=str, parse_int=_parse_integer), text
    except UnicodeDecodeError as error:
        line = source.count(b"\n", 0, error.start) + 1
        raise Refused(NOT_JSON, line=line, detail="UTF-8") from None
    except json.JSONDecodeError as error:
        raise Refused(NOT_JSON, line=error.lineno, detail=error.msg) from None
    except RecursionError:
        raise Refused(NOT_JSON, line=1, detail="…") from None


def _parse_integer(digits: str) -> int | str:
    """Parse a JSON integer of up to 30 digits; leave a longer one as text, to be rejected later."""
    return int(digits) if len(digits) <= 30 else digits


class _JsonValidator:
    """Validates parsed JSON, raising `Refused` with the source line of each error."""

    def __init__(self, value: Any, text: str) -> None:
        self.value = value
        self._text = text

    def line(self, mark: str) -> int:
        """Return the number of the first line that contains `mark`, or 1 if none does."""
        index = self._text.find(mark)
        return self._text.count("\n", 0, max(index, 0)) + 1

    def need(self, condition: object, where: str, refusal: Refusal, mark: str = "") -> None:
        """Raise `refusal` unless `condition` holds.

        `where` is the JSON path, and `mark` is text that locates the line.
        """
        if condition:
            return
        line = self.line(mark or f'"{where.split(".")[0].split("[")[0]}"')
        raise Refused(refusal, line=line, where=where)

    def keys(self, value: Any, where: str) -> dict[str, Any]:
        self.need(isinstance(value, dict), where, OBJECT)
        mapping: dict[str, Any] = value
        return mapping

    def text(self, value: Any, where: str, mark: str = "") -> str:
        self.need(isinstance(value, str), where, TEXT, mark)
        return str(value)

    def items(self, value: Any, where: str, mark: str = "") -> list[Any]:
        self.need(isinstance(value, list), where, LIST, mark)
        items: list[Any] = value
        return items

    def amount(self, value: Any, where: str, mark: str = "") -> Number:
        figure = self.figure(value, where, mark)
        self.need(figure >= 0, where, FIGURE, mark)
        return figure

    def figure(self, value: Any, where: str, mark: str = "") -> Number:
        """Parse an integer, a decimal string or a fraction string as an exact number, or raise `Refused`."""
        self.need(isinstance(value, str) or type(value) is int, where, FIGURE, mark)
        text = str(value)
        if len(text) <= 60 and re.fullmatch(r"-?[0-9]+/[0-9]+", text):
            numerator, _, denominator = text.partition("/")
            self.need(int(denominator), where, FIGURE, mark)
            return Fraction(int(numerator), int(denominator))
        try:
            return parse_exact(text)
        except ValueError:
            self.need(False, where, FIGURE, mark)
            raise

    def projects(self, value: Any) -> list[PublishedProject]:
        projects: dict[str, PublishedProject] = {}
        for index, item in enumerate(self.items(value, "projects")):
            json_path = f"projects[{index}]"
            row = self.keys(item, json_path)
            key = self.text(row.get("id"), f"{json_path}.id")
            mark = f'"id":{_dump_json(key)}'
            self.need(key and key not in projects, f"{json_path}.id", NEW, mark)
            cost = self.amount(row.get("cost"), f"{json_path}.cost", mark)
            name = self.text(row.get("name", ""), f"{json_path}.name", mark)
            project = Project(key, cost, name, row.get("withdrawn") is True)
            official = [
                None if row.get(figure) is None else self.figure(row[figure], f"{json_path}.{figure}", mark)
                for figure in ("votes", "score")
            ]
            funded = row.get("funded")
            selected = {"True": "1", "False": "0"}.get(str(funded), "")
            projects[key] = PublishedProject(project, official[0], official[1], selected, self.line(mark))
        return list(projects.values())

    def ballots(self, value: Any, projects: set[str], form: Form) -> list[Ballot]:
        """Validate the ``ballots`` list and return each record's ballot, without its id."""
        ballots = []
        seen_ids: set[str] = set()
        for index, item in enumerate(self.items(value, "ballots")):
            json_path = f"ballots[{index}]"
            row = self.keys(item, json_path)
            id_ = self.text(row.get("id"), f"{json_path}.id")
            mark = f'"id":{_dump_json(id_)},"choices"'
            self.need(id_ and id_ not in seen_ids, f"{json_path}.id", NEW, mark)
            seen_ids.add(id_)
            choices = self.items(row.get("choices"), f"{json_path}.choices", mark)
            all_known = all(isinstance(project, str) and project in projects for project in choices)
            self.need(all_known, f"{json_path}.choices", PROJECT, mark)
            ballots.append(self._ballot(form, choices, row.get("points", []), json_path, mark))
        return ballots

    def _ballot(self, form: Form, choices: list[str], points: Any, json_path: str, mark: str) -> Ballot:
        """Build a ballot in canonical order from a record's choices and, for a points ballot, its validated points."""
        if form != "points":
            return Ballot(tuple(sorted(choices)) if form == "approval" else tuple(choices))
        amounts = [
            self.figure(amount, f"{json_path}.points", mark)
            for amount in self.items(points, f"{json_path}.points", mark)
        ]
        self.need(len(amounts) == len(choices), f"{json_path}.points", POINTS, mark)
        pairs = sorted(zip(choices, amounts, strict=True))
        return Ballot(tuple(project for project, _ in pairs), tuple(amount for _, amount in pairs))
