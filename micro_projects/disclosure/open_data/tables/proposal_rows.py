"""Rows of the open data table of proposals, built from the log entries that mention each."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.disclosed import Disclosure
from micro_projects.disclosure.open_data.tables.writing import instant, yuan

Row = dict[str, Any]


def proposals(data: Dataset) -> Iterator[Row]:
    """Yield one open data table row per proposal whose text was published in a notice, sorted by code."""
    rows: dict[str, Row] = {}
    for told in data.told:
        for code, learnt in _learnt(told) if data.earlier else _news(data, told, rows):
            row = rows.setdefault(code, {"code": code, "first_disclosed_at": instant(told.at)})
            row |= learnt | {"updated_at": instant(told.at)}
    return (rows[code] for code in sorted(rows) if "title" in rows[code] and data.is_mine(code))


def _news(data: Dataset, told: Disclosure, rows: Mapping[str, Row]) -> list[tuple[str, Row]]:
    """Return the (proposal code, changed columns) pairs that a log entry contributes to the open data table of
    proposals, given the `rows` so far.

    Minutes and corrections can be published late, so they do not update a proposal that has since moved on.
    """

    def within(said: Iterable[tuple[str, Row]], *stages: str) -> list[tuple[str, Row]]:
        """Keep the (proposal code, changed columns) pairs whose proposal is new or currently in one of `stages`."""
        return [(code, row) for code, row in said if code not in rows or rows[code].get("stage") in stages]

    if told.kind == "session.minutes":
        return within(_not_advanced(told), "deliberating", "deferred")
    if told.kind == "round.voided":
        return within(_voided(data, told, rows), "selected", "not_funded")
    if told.kind == "round.not_repeated":
        unfunded = {"stage": "not_funded", "funded": False}
        return within(
            ((c, unfunded) for c, row in rows.items() if row.get("round") == told.about), "on_ballot"
        )
    if told.kind == "notice.D3":
        return within(_resolved(told), "on_ballot", "selected", "not_funded")
    if told.kind == "notice.D2":
        return list(_corrected(told))
    if told.kind == "notice.D1" and data.exact:
        return [(code, _screened_once(row, rows.get(code, {}))) for code, row in _screened(told)]
    if told.kind == "proposal.moved" and told.facts.get("became") == "deliberating" and data.undoes:
        void = dict.fromkeys(("council_yes", "council_no", "council_abstain"))  # the council will vote again
        return [(code, row | void) for code, row in _learnt(told)]
    return list(_learnt(told))


def _learnt(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield the (proposal code, changed columns) pairs that a log entry contributes to the open data table of
    proposals; nothing for irrelevant kinds.
    """
    if told.kind in OF_EACH:
        yield from OF_EACH[told.kind](told)
    elif told.kind in OF_ONE and told.about_kind == "proposal":
        yield told.about, OF_ONE[told.kind](told)


def _text(told: Disclosure, row: Row) -> Row:
    """Return the table columns for a proposal's text as listed in a notice."""
    text = row.get("text") or {}
    return {
        name: text.get(name) for name in ("title", "kind", "location", "problem", "wish", "beneficiaries")
    } | {
        "estimate_cny": yuan(text.get("estimate") or None),
        "version": row.get("version"),
        "text_hash": row.get("text_hash"),
    }


def _screened(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, open data columns) with the text and eligibility screening result of each proposal in a
    proposal notice (D1).
    """
    for row in told.facts.get("proposals", ()):
        outcome = row.get("outcome")
        yield (
            row["proposal"],
            _text(told, row)
            | {
                "seconds": row.get("seconds"),
                "screening": outcome,
                "screening_ground": row.get("ground"),
                "screening_reason": row.get("reason"),
                "stage": outcome,
            },
        )


def _screened_once(said: Row, known: Row) -> Row:
    """Return the updates `said` for a proposal's open data row, keeping `screened_in` if the row `known` has it and
    a supplementary notice only reports a later stage.
    """
    beyond = known.get("screening") == "screened_in" and said["screening"] != "screened_out"
    return said | {"screening": "screened_in"} if beyond else said


def _advanced(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, open data columns) with the text, price and council vote of each proposal in a
    deliberation notice (D2).
    """
    for row in told.facts.get("proposals", ()):
        vote = row.get("vote") or {}
        yield (
            row["proposal"],
            _text(told, row)
            | {
                "price_cny": yuan(row.get("price")),
                "council_yes": vote.get("yes"),
                "council_no": vote.get("no"),
                "council_abstain": vote.get("abstain"),
                "stage": "advanced",
            },
        )


def _corrected(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, open data columns) for each proposal in a deliberation notice (D2) or its supplement.

    A supplement without a vote leaves the council's earlier vote columns unchanged.
    """
    for said, (code, row) in zip(told.facts.get("proposals", ()), _advanced(told), strict=True):
        anew = "vote" in said or "outcome" not in said
        kept = {name: value for name, value in row.items() if anew or not name.startswith("council_")}
        yield code, kept | {"stage": said.get("outcome") or "advanced"}


NOT_ADVANCED = {"lose": "not_advanced", "defer": "deferred", "refer": "referred"}
"""The proposal's stage for each council decision other than advancing it, which D2 reports."""


def _not_advanced(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, new stage column) for the proposals that a council session's minutes rejected, deferred
    or referred.
    """
    for one in told.facts.get("decided", ()):
        if one.get("purpose") == "proposal.advance" and one.get("choice") in NOT_ADVANCED:
            yield one["code"], {"stage": NOT_ADVANCED[one["choice"]]}


def _voided(data: Dataset, told: Disclosure, rows: Mapping[str, Row]) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, open data columns) putting a voided voting round's proposals back on the ballot, except
    rivals of ones already decided.
    """
    lines = [p for d in data.of("round.frozen") if d.about == told.about for p in d.facts.get("projects", ())]
    decided = ("approved", "refused", "reconsidering")
    taken = {p.get("group") for p in lines if rows.get(p["code"], {}).get("stage") in decided}
    for line in lines:
        if not (line.get("group") and line["group"] in taken):
            yield line["code"], {"stage": "on_ballot", "votes": None, "funded": None}


def _frozen(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, open data columns) marking each proposal of a voting round whose ballot was just frozen
    as on the ballot.
    """
    for row in told.facts.get("projects", ()):
        fresh = {"votes": None, "funded": None}  # a repeated round discards the first count
        yield row["code"], {"round": told.about, "stage": "on_ballot", **fresh}


def _counted(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, row updates) with the votes and outcome from a round's tally."""
    result = told.facts.get("result") or {}
    winners = result.get("winners", ())
    for code, votes in result.get("votes", {}).items():
        funded = code in winners
        yield code, {"votes": votes, "funded": funded, "stage": "selected" if funded else "not_funded"}


def _resolved(told: Disclosure) -> Iterator[tuple[str, Row]]:
    """Yield (proposal code, open data columns) with the funding outcome of each proposal in a vote result notice
    (D3).
    """
    for row in told.facts.get("projects", ()):
        funded = bool(row.get("funded"))
        learnt: Row = {"funded": funded, "stage": "selected" if funded else "not_funded"}
        yield row["code"], learnt | ({"votes": row["votes"]} if row.get("votes") is not None else {})


def _opinion(told: Disclosure) -> Row:
    """Return the price or feasibility columns of a proposal's open data row from a log entry with an expert
    opinion. A commissioned quotation also implies feasibility.
    """
    kind, words = told.facts.get("kind"), told.facts.get("explanation")
    if kind == "price":
        quoted: Row = {"feasible": True} if told.facts.get("capacity") == "quoted" else {}
        return {"price_cny": yuan(told.facts.get("price")), **quoted}
    if kind == "feasibility":
        return {"feasible": told.facts.get("favourable"), "opinion": words}
    return {}


def _approval(told: Disclosure) -> Row:
    """Return the columns of a proposal's open data row from the log entry that approved or refused it."""
    approved = told.kind == "proposal.approved"
    return {
        "approved": approved,
        "approval_meeting": told.facts.get("meeting"),
        "approval_on": told.facts.get("meeting_on"),
        "approval_reason": told.facts.get("reason"),
        "stage": "approved" if approved else "refused",
    }


def _refused_finally(told: Disclosure) -> Row:
    """Return the columns of a proposal's open data row after a final refusal, whether by district ruling or because
    the council sought none.
    """
    ruled = _approval(told) if "meeting" in told.facts else {}
    return ruled | {"approved": False, "stage": "refused_finally"}


OF_EACH: dict[str, Callable[[Disclosure], Iterator[tuple[str, Row]]]] = {
    "notice.D1": _screened,
    "notice.D2": _advanced,
    "round.frozen": _frozen,
    "round.counted": _counted,
    "notice.D3": _resolved,
}
OF_ONE: dict[str, Callable[[Disclosure], Row]] = {
    "proposal.opinion": _opinion,
    "proposal.approved": _approval,
    "proposal.refused": _approval,
    "proposal.refused_finally": _refused_finally,
    "proposal.withdrawn": lambda told: {"stage": "withdrawn"},
    "proposal.moved": lambda told: {"stage": told.facts["became"]} if "became" in told.facts else {},
}
