"""Rows of the open data table of proposals, built from the log entries that mention each."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from micro_projects.disclosure.corrections.rules import NOTED_FIELDS
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.value_formats import instant, yuan
from micro_projects.disclosure.open_data.tables.versions import Version

Row = dict[str, Any]


def proposals(data: Dataset) -> Iterator[Row]:
    """Yield one open data table row per proposal whose text was published in a notice, sorted by code."""
    rows: dict[str, Row] = {}
    for entry in data.told:
        for code, updates in (
            _extract_updates(entry)
            if data.version == Version.V0_1
            else _extract_stage_aware_updates(data, entry, rows)
        ):
            row = rows.setdefault(code, {"code": code, "first_disclosed_at": instant(entry.at)})
            row |= updates | {"updated_at": instant(entry.at)}
    for code, title in data.corrected_titles.items():
        if "title" in rows.get(code, ()):
            rows[code]["title"] = title
    return (rows[code] for code in sorted(rows) if "title" in rows[code] and data.is_mine(code))


def _extract_stage_aware_updates(
    data: Dataset, entry: Disclosure, rows: Mapping[str, Row]
) -> list[tuple[str, Row]]:
    """Return the (proposal code, changed columns) pairs that a log entry contributes to the open data table of
    proposals, given the `rows` so far.

    Minutes and corrections can be published late, so they do not update a proposal that has since moved on.
    """

    def filter_by_stage(updates: Iterable[tuple[str, Row]], *stages: str) -> list[tuple[str, Row]]:
        """Keep the (proposal code, changed columns) pairs whose proposal is new or currently in one of `stages`."""
        return [(code, row) for code, row in updates if code not in rows or rows[code].get("stage") in stages]

    if entry.kind == "session.minutes":
        return filter_by_stage(_extract_council_rejections(entry), "deliberating", "deferred")
    if entry.kind == "round.voided":
        return filter_by_stage(
            _extract_voided_round_updates(data, entry, rows), "provisional", "selected", "not_funded"
        )
    if entry.kind == "round.counted" and data.version >= Version.V2_0:
        return [
            (code, (row | {"stage": "provisional"}) if row["funded"] else row)
            for code, row in _extract_tally_updates(entry)
        ]
    if entry.kind == "round.not_repeated":
        unfunded = {"stage": "not_funded", "funded": False}
        return filter_by_stage(
            (
                (proposal_code, unfunded)
                for proposal_code, row in rows.items()
                if row.get("round") == entry.about
            ),
            "on_ballot",
        )
    if entry.kind == "notice.D3":
        return filter_by_stage(
            _extract_result_updates(entry), "on_ballot", "provisional", "selected", "not_funded"
        )
    if entry.kind == "notice.D2":
        return list(_extract_corrected_deliberation(entry))
    if entry.kind == "notice.D1":
        return [
            (code, _keep_earlier_screening(row, rows.get(code, {})))
            for code, row in _extract_screening_updates(entry)
        ]
    if entry.kind == "proposal.moved" and entry.facts.get("became") == "deliberating":
        cleared_votes = dict.fromkeys(
            ("council_yes", "council_no", "council_abstain")
        )  # the council will vote again
        return [(code, row | cleared_votes) for code, row in _extract_updates(entry)]
    return list(_extract_updates(entry))


def _extract_updates(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield the (proposal code, changed columns) pairs that a log entry contributes."""
    if entry.kind in OF_EACH:
        yield from OF_EACH[entry.kind](entry)
    elif entry.kind in OF_ONE and entry.about_kind == "proposal":
        yield entry.about, OF_ONE[entry.kind](entry)


def _build_text_columns(row: Row) -> Row:
    text = row.get("text") or {}
    return {name: text.get(name) for name in ("title", "kind")} | {
        **{name: row.get(name) or text.get(name) for name in NOTED_FIELDS},
        "estimate_cny": yuan(text.get("estimate") or None),
        "version": row.get("version"),
        "text_hash": row.get("text_hash"),
    }


def _extract_screening_updates(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, columns) with the text and screening result from a notice D1."""
    for row in entry.facts.get("proposals", ()):
        outcome = row.get("outcome")
        yield (
            row["proposal"],
            _build_text_columns(row)
            | {
                "seconds": row.get("seconds"),
                "screening": outcome,
                "screening_ground": row.get("ground"),
                "screening_reason": row.get("reason"),
                "stage": outcome,
                "by_committee": bool(row.get("by_committee")),
            },
        )


def _keep_earlier_screening(updates: Row, current_row: Row) -> Row:
    """Keep the row's `screened_in` if a supplementary notice only reports a later stage."""
    stays_screened_in = (
        current_row.get("screening") == "screened_in" and updates["screening"] != "screened_out"
    )
    return updates | {"screening": "screened_in"} if stays_screened_in else updates


def _extract_deliberation_updates(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, columns) with the text, price and council vote from a notice D2."""
    for row in entry.facts.get("proposals", ()):
        vote = row.get("vote") or {}
        yield (
            row["proposal"],
            _build_text_columns(row)
            | {
                "price_cny": yuan(row.get("price")),
                "council_yes": vote.get("yes"),
                "council_no": vote.get("no"),
                "council_abstain": vote.get("abstain"),
                "stage": "advanced",
            },
        )


def _extract_corrected_deliberation(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, columns) from a notice D2.

    A D2 supplement without a vote leaves the council's earlier vote columns unchanged.
    """
    for listed, (code, row) in zip(
        entry.facts.get("proposals", ()), _extract_deliberation_updates(entry), strict=True
    ):
        has_new_vote = "vote" in listed or "outcome" not in listed
        updates = {
            name: value for name, value in row.items() if has_new_vote or not name.startswith("council_")
        }
        yield code, updates | {"stage": listed.get("outcome") or "advanced"}


NOT_ADVANCED = {"lose": "not_advanced", "defer": "deferred", "refer": "referred"}
"""The proposal's stage for each council decision other than advancing it, which D2 reports."""


def _extract_council_rejections(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield the new stage of each proposal that the minutes rejected, deferred or referred."""
    for decision in entry.facts.get("decided", ()):
        if decision.get("purpose") == "proposal.advance" and decision.get("choice") in NOT_ADVANCED:
            yield decision["code"], {"stage": NOT_ADVANCED[decision["choice"]]}


def _extract_voided_round_updates(
    data: Dataset, entry: Disclosure, rows: Mapping[str, Row]
) -> Iterator[tuple[str, Row]]:
    """Put the round's proposals back on the ballot, except rivals of those already decided."""
    lines = [
        project
        for frozen_entry in data.of("round.frozen")
        if frozen_entry.about == entry.about
        for project in frozen_entry.facts.get("projects", ())
    ]
    decided = ("approved", "refused", "reconsidering")
    taken_groups = {
        project.get("group") for project in lines if rows.get(project["code"], {}).get("stage") in decided
    }
    for line in lines:
        if not (line.get("group") and line["group"] in taken_groups):
            yield line["code"], {"stage": "on_ballot", "votes": None, "funded": None}


def _extract_ballot_updates(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    for row in entry.facts.get("projects", ()):
        cleared = {"votes": None, "funded": None}  # a repeated round discards the first count
        yield row["code"], {"round": entry.about, "stage": "on_ballot", **cleared}


def _extract_tally_updates(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    result = entry.facts.get("result") or {}
    winners = result.get("winners", ())
    for code, votes in result.get("votes", {}).items():
        funded = code in winners
        yield code, {"votes": votes, "funded": funded, "stage": "selected" if funded else "not_funded"}


def _extract_adoption_updates(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    """Put back on the ballot what a doubted vote did not decide."""
    for code in entry.facts.get("voted_again", ()):
        yield code, {"stage": "on_ballot", "votes": None, "funded": None}


def _extract_result_updates(entry: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, columns) with the funding outcome from a result notice (D3)."""
    for row in entry.facts.get("projects", ()):
        if row.get("is_voted_again"):
            continue
        funded = bool(row.get("funded"))
        updates: Row = {"funded": funded, "stage": "selected" if funded else "not_funded"}
        yield row["code"], updates | ({"votes": row["votes"]} if row.get("votes") is not None else {})


def _build_opinion_columns(entry: Disclosure) -> Row:
    """Return the price or feasibility columns; a commissioned quotation also implies feasibility."""
    kind = entry.facts.get("kind")
    explanation = entry.facts.get("explanation")
    if kind == "price":
        quoted: Row = {"feasible": True} if entry.facts.get("capacity") == "quoted" else {}
        return {"price_cny": yuan(entry.facts.get("price")), **quoted}
    if kind == "feasibility":
        return {"feasible": entry.facts.get("favourable"), "opinion": explanation}
    return {}


def _build_approval_columns(entry: Disclosure) -> Row:
    approved = entry.kind == "proposal.approved"
    return {
        "approved": approved,
        "approval_meeting": entry.facts.get("meeting"),
        "approval_on": entry.facts.get("meeting_on") or entry.facts.get("happened_on"),
        "approval_reason": entry.facts.get("reason"),
        "stage": "approved" if approved else "refused",
    }


def _build_final_refusal_columns(entry: Disclosure) -> Row:
    """A refusal is final by district ruling, or because the council sought none."""
    ruling = _build_approval_columns(entry) if "approved" in entry.facts else {}
    return ruling | {"approved": False, "stage": "refused_finally"}


OF_EACH: dict[str, Callable[[Disclosure], Iterator[tuple[str, Row]]]] = {
    "notice.D1": _extract_screening_updates,
    "notice.D2": _extract_deliberation_updates,
    "round.frozen": _extract_ballot_updates,
    "round.counted": _extract_tally_updates,
    "round.adopted": _extract_adoption_updates,
    "notice.D3": _extract_result_updates,
}
OF_ONE: dict[str, Callable[[Disclosure], Row]] = {
    "proposal.opinion": _build_opinion_columns,
    "proposal.approved": _build_approval_columns,
    "proposal.refused": _build_approval_columns,
    "proposal.refused_finally": _build_final_refusal_columns,
    "proposal.withdrawn": lambda entry: {"stage": "withdrawn"},
    "proposal.moved": lambda entry: {"stage": entry.facts["became"]} if "became" in entry.facts else {},
}
