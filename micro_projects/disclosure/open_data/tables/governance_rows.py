"""Rows of the open data tables for sessions, voting rounds, overdue steps, findings and log entries."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from typing import Any

from micro_projects.disclosure.corrections.rules import patch_facts, read_new_values
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.value_formats import instant, midnight, yuan
from micro_projects.disclosure.open_data.tables.versions import Version

Row = dict[str, Any]


_SESSION_STATES = (
    ("session.minutes", "minuted"),
    ("session.cancelled", "cancelled"),
    ("session.adjourned", "adjourned"),
    ("session.called", "called"),
)


def sessions(data: Dataset) -> Iterator[Row]:
    """Yield one table row per council session, as last announced."""
    announcements = {event.about: event for event in data.of("session.called")}
    minutes = {event.about: event for event in data.of("session.minutes")}
    by_session = _read_decisions(data)
    for code, entry in announcements.items():
        minutes_entry = minutes.get(code)
        decided = by_session.get(code, ())
        if data.only:
            continue
        state = next(
            state_name
            for kind, state_name in _SESSION_STATES
            if any(event.about == code for event in data.of(kind))
        )
        supplements = [
            event
            for event in data.of("session.supplemented")
            if event.about == code and data.version >= Version.V0_2
        ]
        noticed = entry.facts.get("happened_on")
        yield {
            "code": code,
            "kind": entry.facts.get("kind"),
            "state": state,
            "called_at": midnight(noticed) if noticed else instant(entry.at),
            "starts_at": instant(entry.facts.get("starts_at")),
            "venue": entry.facts.get("venue"),
            "members": entry.facts.get("members"),
            "items": sum(len(event.facts.get("agenda", ())) for event in (entry, *supplements)),
            "minutes_at": instant(minutes_entry.at) if minutes_entry else None,
            "decided": len(decided) if minutes_entry else None,
            "carried": sum(decision.get("choice") == "carry" for decision in decided)
            if minutes_entry
            else None,
            "url": f"{data.where.base}/sessions/{code}",
        }


_DECISION_FIELDS = (
    "item",
    "purpose",
    "text",
    "choice",
    "yes",
    "no",
    "abstain",
    "recused",
    "entitled",
    "needed",
    "base",
)


def _read_decisions(data: Dataset) -> dict[str, list[Row]]:
    """Return each session's decisions as corrected or voided."""
    corrected: dict[str, Row] = defaultdict(dict)
    for correction in data.of("correction"):
        corrected[correction.about] |= read_new_values(correction.facts.get("changes", ()))
    disputes = data.of("session.dispute_decided") if data.version >= Version.V2_0 else ()
    void = {entry.about for entry in disputes if entry.facts.get("dispute_outcome") == "void"}
    decided: dict[str, list[Row]] = {}
    for code, entry in {event.about: event for event in data.of("session.minutes")}.items():
        positions: Counter[int] = Counter()
        decided[code] = []
        for signed in entry.facts.get("decided", ()):
            row = patch_facts(signed, corrected[code], f"item-{signed['item']}-{positions[signed['item']]}-")
            positions[signed["item"]] += 1
            was_voted = row.get("yes") or row.get("no") or row.get("abstain")
            decided[code].append(row | {"choice": "void"} if code in void and was_voted else row)
    return decided


def decisions(data: Dataset) -> Iterator[Row]:
    """Yield one table row per council decision, from each session's latest minutes, with the counts as corrected."""
    decided = _read_decisions(data)
    for code, rows in decided.items():
        for decision in rows:
            if data.is_mine(decision.get("code") or ""):
                columns = {name: decision.get(name) for name in (*_DECISION_FIELDS, "quorum")}
                yield {"session": code, "about": decision.get("code"), **columns}


def rounds(data: Dataset) -> Iterator[Row]:
    """Yield one table row per voting round, with tally figures only if they were published after it closed."""
    for entry in data.of("round.frozen"):
        if data.only:
            continue
        code = entry.about
        facts = entry.facts
        round_entries = {
            event.kind: event for event in data.told if event.about == code and event.about_kind == "round"
        }
        closes = next(
            (round_entries[kind].facts.get("closes") for kind in _CLOSES if kind in round_entries),
            facts.get("closes_at"),
        )
        left_to_council = "round.too_few" in round_entries and data.version >= Version.V0_2
        row = {
            "code": code,
            "opens_at": instant(facts.get("opens_at")),
            "closes_at": instant(closes),
            "extended": "round.extended" in round_entries,
            "void": "round.voided" in round_entries,
            "form": facts.get("form"),
            "choices": facts.get("most"),
            "rule": facts.get("rule"),
            "budget_cny": yuan(facts.get("budget")),
            "roll": facts.get("roll_size"),
            "projects": len(facts.get("projects", ())),
            "resolve_by": "council" if left_to_council else facts.get("resolve_by"),
            "url": f"{data.where.base}/rounds/{code}",
        }
        yield (
            row
            | _build_adoption_columns(data, round_entries)
            | _build_result_columns(data, code, round_entries)
        )


def _build_adoption_columns(data: Dataset, round_entries: dict[str, Disclosure]) -> Row:
    """Return a voting round's winners, amount spent and adoption time as open data columns, or an empty dict if it
    was not adopted.

    `round_entries` holds the round's log entries by kind. This covers council-resolved rounds, which have no tally.
    """
    entry = round_entries.get("round.adopted")
    if entry is None or data.version == Version.V0_1:
        return {}
    return {
        "winners": entry.facts.get("winners"),
        "spent_cny": yuan(entry.facts.get("spent")),
        "adopted_at": instant(entry.at),
    }


_CLOSES = ("round.extended", "round.opened")


def _build_result_columns(data: Dataset, code: str, round_entries: dict[str, Disclosure]) -> Row:
    """Return a round's turnout and result.

    The columns are empty until the round closes; `round_entries` holds its log entries by kind.
    """
    if "round.closed" not in round_entries:
        return {}
    row = {
        "closed_at": instant(round_entries["round.closed"].at),
        "voted": round_entries["round.closed"].facts.get("voted"),
    }
    if counted := round_entries.get("round.counted"):
        row |= {
            "ballots": counted.facts.get("ballots"),
            "winners": counted.facts.get("winners"),
            "spent_cny": yuan(counted.facts.get("spent")),
            "threshold": (counted.facts.get("least") or {}).get("score"),
        }
    if adopted := round_entries.get("round.adopted"):
        row["adopted_at"] = instant(adopted.at)
        if "voted_again" in adopted.facts:  # fewer were adopted than the count funds
            row |= _build_adoption_columns(data, round_entries)
    resolved = [event for event in data.of("notice.D3") if event.facts.get("round") == code]
    return row | ({"resolve_by": resolved[-1].facts.get("resolve_by")} if resolved else {})


def results(data: Dataset) -> Iterator[Row]:
    """Yield one table row per project in each round's latest tally, in rank order."""
    frozen = {event.about: event for event in data.of("round.frozen")}
    void = {event.about for event in data.of("round.voided")}
    voted_again = {event.about: event.facts.get("voted_again", ()) for event in data.of("round.adopted")}
    for code, entry in {event.about: event for event in data.of("round.counted")}.items():
        result = entry.facts.get("result") or {}
        terms = frozen[code].facts if code in frozen else {}
        costs = {line["code"]: line["cost"] for line in terms.get("projects", ())}
        scores = result.get("scores" if terms.get("form") in ("ranked", "points") else "votes", {})
        for rank, project in enumerate(result.get("order", ()), 1):
            if data.is_mine(project):
                yield {
                    "round": code,
                    "project": project,
                    "title": data.texts.get(project, {}).get("title"),
                    "cost_cny": yuan(costs.get(project)),
                    "votes": result["votes"].get(project),
                    "rank": rank,
                    "funded": project in result["winners"] and project not in voted_again.get(code, ()),
                    "score": scores.get(project),
                    "void": code in void,
                }


def overdue(data: Dataset) -> Iterator[Row]:
    suffixes = ("overdue", "keepers_late") if data.version >= Version.V0_2 else ("overdue",)
    for entry in data.told:
        if entry.kind.endswith(suffixes) and data.is_mine(entry.about):
            facts = entry.facts
            step = facts.get("step") or facts.get("what")
            holder = facts.get("held_by") or facts.get("holder") or facts.get("office")
            if data.version >= Version.V0_2:
                trustees = " ".join(trustee["role"] for trustee in facts.get("keepers", ()))
                step = step or facts.get("overdue_step")
                holder = holder or facts.get("responsible") or trustees
            yield {
                "at": instant(entry.at),
                "about_kind": entry.about_kind,
                "about": entry.about,
                "step": step or entry.kind.removesuffix(".overdue"),
                "holder": holder,
                "due_at": instant(facts.get("until") or facts.get("due_at") or facts.get("due")),
                "text": entry.text,
                "disclosure": entry.id,
            }


def findings(data: Dataset) -> Iterator[Row]:
    """Yield one open data table row per oversight finding, in its latest published state."""
    rows: dict[str, Row] = {}
    for entry in data.told:
        if entry.kind.startswith("finding.") and "finding" in entry.facts and data.is_mine(entry.about):
            code = entry.facts["finding"]
            row = rows.setdefault(code, {"code": code, "about_kind": entry.about_kind, "about": entry.about})
            row |= {
                "state": entry.facts.get("state"),
                "answers": entry.facts.get("answers"),
                "updated_at": instant(entry.at),
            }
            if entry.kind == "finding.raised":
                row |= {"severity": entry.facts.get("severity"), "raised_at": instant(entry.at)}
                history = data.lives.get(entry.about)
                fen = entry.facts.get("fen")
                recovered = history.sum_recovered(code) if history else 0
                row |= {
                    "addressees": " ".join(entry.facts.get("addressees", ())),
                    "amount_cny": yuan(fen),
                    "recovered_cny": yuan(recovered),
                    "outstanding_cny": yuan(fen - recovered if fen else None),
                }
            elif entry.kind == "finding.dropped":
                row |= {"amount_cny": None, "outstanding_cny": None}
    yield from rows.values()


def disclosures(data: Dataset) -> Iterator[Row]:
    for entry in data.told:
        if data.is_mine(entry.about):
            yield {
                "log": entry.log,
                "index": entry.index,
                "at": instant(entry.at),
                "kind": entry.kind,
                "about_kind": entry.about_kind,
                "about": entry.about,
                "text": entry.text,
                "supersedes": entry.supersedes,
                "url": f"{data.where.base}/disclosures/{entry.log}/{entry.index}",
            }
