"""Export files of a counted round: the result, and the records as CSV, Pabulib ``.pb`` or JSON for a recount."""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Callable, Sequence

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.proposals.proposal.page_queries import decided_by_office
from micro_projects.tables import rows as table_rows
from micro_projects.voting.counting import Count
from micro_projects.voting.counting.messages.formatter import Formatter, Translate
from micro_projects.voting.counting.messages.method import describe_method
from micro_projects.voting.counting.messages.texts import describe_projects
from micro_projects.voting.decryption import explanation_json
from micro_projects.voting.results import notice_queries
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.models import Round
lazy from micro_projects.voting.counting.pabulib.writer import BallotRecord, write
lazy from micro_projects.voting.counting.round_json import Record, write_json
lazy from micro_projects.voting.decryption import queries as decryption_queries
lazy from micro_projects.voting.results import export_metadata
lazy from micro_projects.voting.rounds import record_content

CARRIED = N_("议事会表决通过。")
_REDUCED = N_("缩减数量后通过，原申请%(cost)s。")
RIVAL = N_("该项目与“%(other)s”不能同时实施，后者已先行表决并入选。")
TOO_DEAR = N_("表决该项目时，预算仅剩 %(left)s，不足以支付费用 %(cost)s。")
LOST = N_("议事会表决未通过。")
GRANTED = N_("议事会应到不足五人，由街道代为决定：同意。")
DENIED = N_("议事会应到不足五人，由街道代为决定：不同意。")


def records_public(round_: Round) -> bool:
    """Cast-vote records are published once the round is counted, if it is large enough for anonymity."""
    return round_.state in rules.COUNTED and (round_.ballots or 0) >= round_.records_from


def require_records(round_: Round) -> None:
    require(round_.state in rules.COUNTED and round_.ballots is not None, rules.NOT_COUNTED)
    require(records_public(round_), rules.TOO_FEW_RECORDS, ballots=round_.ballots, least=round_.records_from)


def records_csv(round_: Round) -> str:
    """Return the cast-vote records as CSV, sorted by random id: id, choices, points and receipt hash."""
    require_records(round_)
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["record_id", "choices", "points", *(["receipt"] if round_.receipts else [])])
    for id_, content in queries.records(round_.id):
        parsed = record_content.read(content)
        row = [
            id_,
            " ".join(parsed.ballot.projects),
            " ".join(str(points) for points in parsed.ballot.points),
        ]
        writer.writerow(
            [*map(table_rows.escape_formula, row), *([parsed.receipt] if round_.receipts else [])]
        )
    return out.getvalue()


def records_pb(round_: Round, counted: Count | None = None) -> str:
    """Return the round as a Pabulib file, reusing `counted` if given."""
    require_records(round_)
    records = [
        BallotRecord(id_, record_content.ballot(content)) for id_, content in queries.records(round_.id)
    ]
    return write(
        counted or decryption_queries.counted(round_),
        export_metadata.build_metadata(round_),
        records,
        unit=FEN,
    )


def round_json(round_: Round, counted: Count | None = None) -> str:
    """Return the frozen terms, records and result as JSON that `micro-projects tally` can recount."""
    require_records(round_)
    records = []
    for id_, content in queries.records(round_.id):
        parsed = record_content.read(content)
        records.append(Record(id_, parsed.ballot, parsed.receipt))
    extra_fields = {
        "round": round_.code,
        "frozen_hash": round_.frozen_hash.hex(),
        "frozen": json.loads(round_.frozen_json),
        "turnout": queries.turnout(round_.id),
        "invalid": round_.invalid,
    }
    counted = counted or decryption_queries.counted(round_)
    return write_json(counted, export_metadata.build_metadata(round_), records, unit=FEN, more=extra_fields)


def result_json(round_: Round) -> str:
    """Return the result as JSON, with every explanation but no individual records."""
    require(round_.state in rules.COUNTED, rules.NOT_COUNTED)
    value = {
        "round": round_.code,
        "frozen_hash": round_.frozen_hash.hex(),
        "rule": round_.rule,
        "threshold": round_.least,
        "ties": round_.tie_rule,
        "currency": round_.currency,
        "budget": round_.budget.plain(),
        "ballots": round_.ballots,
        "turnout": queries.turnout(round_.id),
        "projects": [
            {
                "id": line.project.code,
                "name": line.project.current_title,
                **(
                    {"former_name": line.project.title}
                    if line.project.current_title != line.project.title
                    else {}
                ),
                "cost": line.cost.plain(),
                "votes": line.tally.votes if line.tally else None,
                "score": line.tally.score if line.tally else None,
                "funded": line.wins,
                **({"in_doubt": True} if line.is_in_doubt else {}),
                "explanation": json.loads(line.allocation.explanation)
                if line.allocation and line.allocation.explanation
                else None,
            }
            for line in queries.result(round_.id)
        ],
    }
    return json.dumps(value, ensure_ascii=False, indent=1)


def explanations(lines: Sequence[queries.ResultRow], said: Formatter) -> dict[str, str]:
    """Return each project's stored explanation as a paragraph, by project code."""
    stored = [line.allocation.explanation for line in lines if line.allocation]
    parsed = [explanation_json.read(text) for text in stored if text]
    return {project: said.text(sentences) for project, sentences in describe_projects(parsed, said).items()}


def explain_council_outcomes(
    round_: Round, lines: Sequence[queries.ResultRow], said: Formatter
) -> dict[str, str]:
    """Return reasons by code. A project that could not be funded gets that reason, whatever the vote."""
    reasons = {}
    remaining = round_.budget.fen
    winner_by_group: dict[str, str] = {}
    by_office = decided_by_office([line.project.proposal_id for line in lines if line.project.proposal_id])
    for line in lines:
        project = line.project
        group = line.project.exclusive_group
        if line.allocation and line.allocation.funded:
            reasons[project.code] = said.say(GRANTED if project.proposal_id in by_office else CARRIED)
            if line.cost != project.cost:
                reasons[project.code] = said.say(_REDUCED, cost=said.money(project.cost.fen))
            remaining -= line.cost.fen
            winner_by_group[group] = project.current_title
        elif group and group in winner_by_group:
            reasons[project.code] = said.say(RIVAL, other=winner_by_group[group])
        elif line.cost.fen > remaining:
            reasons[project.code] = said.say(
                TOO_DEAR, left=said.money(remaining), cost=said.money(line.cost.fen)
            )
        else:
            reasons[project.code] = said.say(DENIED if project.proposal_id in by_office else LOST)
    return reasons


def build_formatter(
    translate: Translate,
    lines: Sequence[queries.ResultRow],
    money: type[Money] = Money,
    *,
    format_money: Callable[[Money], str] = str,
) -> Formatter:
    titles = {line.project.code: line.project.current_title for line in lines}
    return Formatter(translate, lambda fen: format_money(money(int(fen))), titles)


def build_explanation_text(round_: Round, counted: Count) -> str:
    """Return the binding Chinese explanation text: the counting method, then one line per project."""
    lines = queries.result(round_.id)
    formatter = build_formatter(str, lines)
    method_text = describe_method(counted, formatter, round_.frozen_hash.hex())
    return "\n".join([method_text, *explanations(lines, formatter).values()])


Attachments = dict[str, tuple[str, bytes]]
"""File name → (media type, content)."""
ATTACHED = ("explanations", "result.json", "records.csv", "round.json", "records.pb")


def attachments(round_: Round) -> Attachments:
    """Return D3's files by name: the explanations, and the anonymous ballots if there are enough."""
    if round_.ballots is None:
        lines = queries.result(round_.id)
        reasons = explain_council_outcomes(round_, lines, build_formatter(str, lines))
        text = "\n".join(
            f"“{line.project.current_title}”：{reasons[line.project.code]}" for line in lines
        )  # zh only
        return {"explanations": ("text/plain", text.encode())}
    counted = decryption_queries.counted(round_)
    parts = {
        "explanations": ("text/plain", build_explanation_text(round_, counted).encode()),
        "result.json": ("application/json", result_json(round_).encode()),
    }
    if records_public(round_):
        parts["records.csv"] = ("text/csv", records_csv(round_).encode())
        parts["round.json"] = ("application/json", round_json(round_, counted).encode())
        try:
            parts["records.pb"] = ("text/plain", records_pb(round_, counted).encode())
        except Refused:
            pass  # Pabulib's format cannot express this round; the CSV has the same records.
    return parts


def attached_to(notice: Notice) -> Attachments | None:
    """Return the unredacted result files of an earlier D3 notice for reuse, or None if it had none."""
    parts = [part for part in log_queries.parts(log_queries.entry_of(notice)) if part.name in ATTACHED]
    unredacted = {part.name: (part.media, part.shown_body) for part in parts if part.shown_body is not None}
    return unredacted if parts else None


def export(round_: Round, format_: str) -> str:
    """Return a counted round as a file.

    The format is `pb`, `csv`, `round` (complete JSON) or `json` (result only), unless redacted.
    """
    require(format_ in FORMATS, rules.NO_FORMAT, format=format_)
    notice_queries.require_public(round_, _PARTS[format_])
    return FORMATS[format_](round_)


FEN = 100
"""Fen per yuan; files give amounts in yuan."""
FORMATS = {"pb": records_pb, "json": result_json, "csv": records_csv, "round": round_json}
_PARTS = {"pb": "records.pb", "json": "result.json", "csv": "records.csv", "round": "round.json"}
