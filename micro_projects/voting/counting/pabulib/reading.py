"""Parse a Pabulib ``.pb`` file (pabulib.org) into a `RoundFile`.

Strict about anything that affects the count; tolerant of LF or CRLF, a BOM, blank lines, unknown columns and keys,
trailing empty cells and wrong totals. Harmless irregularities become warnings.
"""

from __future__ import annotations

import codecs
import re
from collections.abc import Mapping
from hashlib import sha256
from math import floor

from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.counting.declared_terms import BAD_TERMS, DeclaredTerms, from_comment
from micro_projects.voting.counting.figures import parse_exact
from micro_projects.voting.counting.pabulib import problems
from micro_projects.voting.counting.pabulib.ballots import VOTE_TYPES, read_ballots
from micro_projects.voting.counting.pabulib.problems import note
from micro_projects.voting.counting.pabulib.table import Row, Table, tables
from micro_projects.voting.counting.round_data import Ballot, Form, Number, Project, in_order
from micro_projects.voting.counting.round_file import Note, PublishedProject, RoundFile

_THOUSANDS_SEPARATED = re.compile(r"\d{1,3}(?:,\d{3})+(?:\.\d*)?")
WITHDRAWN_COST = 999_999_999
"""The marker cost of a project withdrawn after voting.

It is never funded and is skipped even by ``greedy_no_skip``.
"""


def read(source: bytes) -> RoundFile:
    """Parse a ``.pb`` file. Raises `Refused`, naming the line, if anything the count needs is unreadable."""
    text, notes = _decode_file(source)
    _require_semicolons(text)
    sections = tables(_normalize_vote_commas(text, notes))
    meta, lines = _parse_meta(sections["META"])
    for key in ("budget", "vote_type"):
        require(meta.get(key), problems.NO_KEY, line=sections["META"].line, key=key)
    budget = _parse_amount(meta["budget"], lines["budget"], "budget", notes)
    kind = meta["vote_type"].lower()
    require(kind in VOTE_TYPES, problems.UNKNOWN_VOTE_TYPE, line=lines["vote_type"], value=meta["vote_type"])
    declared = from_comment(meta.get("comment", ""), lines.get("comment", 1))
    published = _parse_projects(sections["PROJECTS"], notes, declared.beyond if declared else {})
    ids = frozenset(row.project.id for row in published)
    form, top, ballots, ballot_notes = read_ballots(sections["VOTES"], kind, ids)
    totals = {"num_projects": len(published), "num_votes": len(sections["VOTES"].rows)}
    for key, total in totals.items():
        if meta.get(key, str(total)) != str(total):
            notes.append(note("counts_differ", key=key, value=meta[key], found=total))
    if declared is not None:
        top = _resolve_borda_top(declared, form, top, ballots, lines["comment"])
        ballots = _add_empty_ballots(ballots, declared)
    digest = sha256(source).hexdigest()
    return RoundFile(meta, published, ballots, budget, form, (*notes, *ballot_notes), digest, declared, top)


def _resolve_borda_top(
    declared: DeclaredTerms, form: Form, top: int | None, ballots: tuple[tuple[Ballot, int], ...], line: int
) -> int | None:
    """Return the top Borda score, preferring the declared one. Raises `Refused` if the ballots contradict it."""
    if declared.borda_top is None:
        return top
    longest = max((len(ballot.projects) for ballot, _ in ballots), default=0)
    fits = form == "ranked" and top in (None, declared.borda_top) and longest <= declared.borda_top
    require(fits, BAD_TERMS, line=line, what="borda_top")
    return declared.borda_top


def _add_empty_ballots(
    ballots: tuple[tuple[Ballot, int], ...], declared: DeclaredTerms
) -> tuple[tuple[Ballot, int], ...]:
    """Add the declared number of empty ballots, which have no rows in a ``.pb`` file."""
    if not declared.empty:
        return ballots
    counts = dict(ballots)
    counts[Ballot(())] = counts.get(Ballot(()), 0) + declared.empty
    return in_order(counts)


def _decode_file(source: bytes) -> tuple[str, list[Note]]:
    """Return a file's text and warnings. Raises `Refused` unless it is UTF-8, as the format demands."""
    try:
        return source.decode("utf-8-sig"), [note("bom")] if source.startswith(codecs.BOM_UTF8) else []
    except UnicodeDecodeError as error:
        raise Refused(problems.NOT_UTF8, line=source.count(b"\n", 0, error.start) + 1) from None


def _normalize_vote_commas(text: str, notes: list[Note]) -> str:
    """Replace full-width Chinese commas in the VOTES section with ASCII commas, adding a warning if there are any."""
    votes_offset = text.rfind("VOTES")
    if votes_offset < 0 or "，" not in text[votes_offset:]:
        return text
    notes.append(note("wide_commas"))
    return text[:votes_offset] + text[votes_offset:].replace("，", ",")


def _require_semicolons(text: str) -> None:
    """Raise `Refused` if the file is comma-separated, as after being saved by a spreadsheet."""
    first_lines = text[:2000].splitlines()[:6]
    has_valid_delimiter = any(";" in line for line in first_lines) or not any(
        line.lower().startswith("key,") for line in first_lines
    )
    require(has_valid_delimiter, problems.COMMAS)


def _parse_meta(table: Table) -> tuple[dict[str, str], dict[str, int]]:
    """Return META as two dicts: key → value and key → line number. An unquoted ``;`` in a value is part of it."""
    meta: dict[str, str] = {}
    lines: dict[str, int] = {}
    for row in table.rows:
        key = row.cells[0]
        require(key, problems.EMPTY_ID, line=row.line)
        require(key not in meta, problems.TWO_KEYS, line=row.line, key=key)
        meta[key] = ";".join(row.cells[1:]).rstrip(";")
        lines[key] = row.line
    return meta, lines


def _parse_projects(
    table: Table, notes: list[Note], over_budget_costs: Mapping[str, Number]
) -> tuple[PublishedProject, ...]:
    """Parse the PROJECTS table.

    `over_budget_costs` gives the real costs of the projects written with the marker cost.
    """
    for column in ("project_id", "cost"):
        table.require_column(column)
    projects: dict[str, PublishedProject] = {}
    for row in table.rows:
        key = table.cell(row, "project_id")
        require(key, problems.EMPTY_ID, line=row.line)
        require(key not in projects, problems.TWO_PROJECTS, line=row.line, project=key)
        cost = _parse_amount(table.cell(row, "cost"), row.line, "cost", notes)
        withdrawn = floor(cost) == WITHDRAWN_COST and key not in over_budget_costs
        project = Project(key, over_budget_costs.get(key, cost), table.cell(row, "name"), withdrawn)
        votes = _parse_published_figure(table, row, "votes")
        score = _parse_published_figure(table, row, "score")
        projects[key] = PublishedProject(project, votes, score, table.cell(row, "selected"), row.line)
    return tuple(projects.values())


def _parse_amount(text: str, line: int, column: str, notes: list[Note]) -> Number:
    """Accept a decimal comma with a warning, unless it could be a thousands separator."""
    require(
        not _THOUSANDS_SEPARATED.fullmatch(text), problems.WHICH_COMMA, line=line, column=column, value=text
    )
    if text.count(",") == 1 and "." not in text:
        notes.append(note("decimal_comma", line=line, column=column))
        text = text.replace(",", ".")
    value = _parse_number(text, line, column)
    require(value >= 0, problems.NEGATIVE, line=line, column=column, value=text)
    return value


def _parse_published_figure(table: Table, row: Row, column: str) -> Number | None:
    text = table.cell(row, column)
    return _parse_number(text, row.line, column) if text else None


def _parse_number(text: str, line: int, column: str) -> Number:
    try:
        return parse_exact(text)
    except ValueError:
        raise Refused(problems.NOT_A_NUMBER, line=line, column=column, value=text[:40]) from None


def differences(file: RoundFile, votes: Mapping[str, int], scores: Mapping[str, Number]) -> list[Note]:
    """Return a warning for each published vote count or score that differs from the recount."""
    notes = []
    for row in file.published:
        key = row.project.id
        for column, official, recounted in (
            ("votes", row.votes, votes[key]),
            ("score", row.score, scores[key]),
        ):
            if official is not None and official != recounted:
                notes.append(
                    note("published_differs", project=key, column=column, value=official, found=recounted)
                )
    return notes
