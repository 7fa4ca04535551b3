"""OCDS releases, one per log entry that changes a procurement. See `contract_releases` for the contract stage."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from micro_projects.disclosure.open_data.ocds import contract_releases as ocds_contract_releases
from micro_projects.disclosure.open_data.ocds import parts
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.disclosed import Disclosure, Where
from micro_projects.disclosure.open_data.tables.life import ProjectHistory
from micro_projects.disclosure.open_data.tables.writing import amount, instant

Maker = ocds_contract_releases.Maker
Json = dict[str, Any]


def of_project(data: Dataset, code: str) -> list[Json]:
    """Return a project's OCDS releases in log order, cached on `data`. Each contains only its entry's information."""
    if code not in data.releases:
        data.releases[code] = _made(data, code)
    return data.releases[code]


def _made(data: Dataset, code: str) -> list[Json]:
    """Replay a project's log entries and return the OCDS (open contracting) releases that they produce."""
    life, releases = data.born(code), []
    roles: dict[str, list[str]] = {}
    for told in data.lives[code].seen:
        life.take(told)
        maker = MAKERS.get(told.kind)
        made = maker(data.where, life, told) if maker and life.approved is not None else None
        if made is not None:
            releases.append(_head(data.where, told) | made)
            _keep_roles(releases[-1]["parties"], roles)
    return releases


def _keep_roles(parties: list[Json], known: dict[str, list[str]]) -> None:
    """Add each party's earlier roles from `known`, because OCDS merging replaces the list of roles."""
    for party in parties:
        party["roles"] = known[party["id"]] = list(
            dict.fromkeys([*known.get(party["id"], []), *party["roles"]])
        )


def _head(where: Where, told: Disclosure) -> Json:
    """Return the fields common to all OCDS releases (ids, date, buyer, parties) for the log entry `told`."""
    return {
        "ocid": parts.ocid(told.about),
        "id": parts.release_id(told),
        "date": instant(told.at),
        "tag": [],
        "initiationType": "tender",
        "language": "zh",
        "buyer": parts.office(where),
        "parties": [parts.office_party(where)],
    }


def _also(where: Where, *firms: Json) -> list[Json]:
    """Return an OCDS release's list of parties: the sub-district office followed by `firms`."""
    return [parts.office_party(where), *firms]


def _planning(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release stating a project's budget, or None if the amount is unknown."""
    if life.approved_fen is None:
        return None
    whole, lines, funders = parts.budget(where, life, "funder")
    budget = {
        "id": f"{where.place}-{where.year}",
        "amount": amount(whole),
        "project": life.title,
        "projectID": parts.project_id(life.code),
        "uri": f"{where.base}/projects/{life.code}",
    }
    return {
        "tag": ["planning" if told.kind == "money.commit" else "planningUpdate"],
        "planning": {"budget": budget | ({"budgetBreakdown": lines} if lines else {})},
        "parties": _also(where, *funders[1:]),
    }


def _imported(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the first release of an imported project: its budget and any contract that it already had."""
    made = _planning(where, life, told)
    if made is None:
        return None
    made["planning"]["rationale"] = told.text
    signed = ocds_contract_releases.MAKERS["money.contract"](where, life, told)
    if signed is None:
        return made | {"tag": ["planning"]}
    # OCDS requires every contract to refer to an award.
    award = {"id": parts.award_id(life, 0), "status": "active", "description": told.text}
    return made | signed | {"tag": ["planning", "award", "contract"], "awards": [award]}


def _tender(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for an invitation to quote, or None if its facts are unavailable."""
    invitation, facts = life.invitations[-1], told.facts
    if "opens_at" not in facts:
        return None
    single = facts.get("method") == "single"
    tender = {
        "id": parts.tender_id(life),
        "title": life.title,
        "description": facts.get("text", ""),
        "status": "active",
        "procuringEntity": parts.office(where),
        "procurementMethod": "direct" if single else "open",
        "procurementMethodDetails": "单一报价" if single else "公开邀请报价",  # zh only
        "mainProcurementCategory": parts.CATEGORIES.get(life.kind),
        "value": amount(life.public_fen + life.contributed_fen) if life.approved_fen is not None else None,
        "tenderPeriod": {"startDate": instant(told.at), "endDate": instant(facts["opens_at"])},
        "documents": [parts.document(where, told, "tenderNotice", _invited(life.code, invitation.number))],
    }
    return {"tag": ["tender" if invitation.number == 1 else "tenderAmendment"], "tender": _full(tender)}


def _full(value: Json) -> Json:
    """Return the dict without its None and empty string values."""
    return {name: one for name, one in value.items() if one not in (None, "")}


def _opened(where: Where, life: ProjectHistory, told: Disclosure) -> Json:
    """Return the OCDS release that lists the bids when quotations are opened."""
    quoted = life.invitations[-1].quotations if life.invitations else []
    firms = [_quoting(q) for q in quoted]
    bids = [
        {
            "id": f"{parts.tender_id(life)}{life.invitations[-1].number}-{q['contractor']}",
            "status": "valid",
            "date": instant(told.at),
            "tenderers": [parts.firm(_quoting(q))],
            "value": amount(q["fen"]),
        }
        for q in quoted
    ]
    tender = {
        "id": parts.tender_id(life),
        "status": "complete" if quoted else "unsuccessful",
        # every invitation amends the same tender, so tenderers accumulate
        "numberOfTenderers": len({q["contractor"] for one in life.invitations for q in one.quotations}),
        "tenderers": [parts.firm(one) for one in firms],
    }
    return {
        "tag": ["tenderUpdate"],
        "tender": tender,
        "bids": {"details": bids},
        "parties": _also(where, *(parts.firm_party(one, "tenderer") for one in firms)),
    }


def _quoting(quoted: Json) -> dict[str, str]:
    """Return the credit code and name of a quotation's bidder."""
    return {"credit_code": quoted["contractor"], "name": quoted.get("name", "")}


def _void(where: Where, life: ProjectHistory, told: Disclosure) -> Json:
    """Return the OCDS release that cancels a project's tender. A new invitation to quote reactivates it."""
    return {"tag": ["tenderCancellation"], "tender": {"id": parts.tender_id(life), "status": "cancelled"}}


def _varied(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for a project variation, or None if it changes nothing in OCDS.

    It amends a running contract. Without one, extra money amends the budget and a scope change cancels the tender.
    """
    if life.running is not None:
        return ocds_contract_releases.amendment(where, life, told)
    made = _planning(where, life, told) if told.facts.get("fen") else None
    void = _void(where, life, told) if told.facts.get("scope") and life.invitations else None
    return _both(made, void)


def _both(one: Json | None, other: Json | None) -> Json | None:
    """Combine two partial OCDS releases and their tags. If one is None, return the other."""
    if one is None or other is None:
        return one or other
    return one | other | {"tag": one["tag"] + other["tag"]}


def _award(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for a new or corrected award notice, or None if the log entry `told` made no award."""
    made = life.award
    if made is None or made.seen is not told:
        return None
    award = {
        "id": parts.award_id(life, made.number),
        "title": life.title,
        "description": told.facts.get("reason", ""),
        "status": "pending",
        "date": instant(told.at),
        "value": amount(made.fen),
        "suppliers": [parts.firm(made.firm)],
        "documents": [parts.document(where, told, "awardNotice", told.facts["notice"])],
    }
    first = sum(d.kind == "notice.E1" for d in life.seen) == 1
    new = not made.corrected if life.exact else first or made.number > 1
    return {
        "tag": ["award" if new else "awardUpdate"],
        "awards": [_full(award)],
        "parties": _also(where, parts.firm_party(made.firm, "tenderer", "supplier")),
    }


def _released(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release that activates an award when its notice is released, or None for other notices."""
    made = life.award
    stands = made is not None and told.facts.get("notice") == made.seen.facts.get("notice", "")
    if made is None or not stands:
        return None
    return {"tag": ["awardUpdate"], "awards": [{"id": parts.award_id(life, made.number), "status": "active"}]}


def _award_fell(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release that cancels an award, or None if the log entry `told` cancelled none."""
    fallen = next((a for a in life.awards if a.cancelled is told), None)
    if fallen is None:
        return None
    award = {"id": parts.award_id(life, fallen.number), "status": "cancelled"}
    made = {"tag": ["awardCancellation"], "awards": [award]}
    return _both(made, _void(where, life, told) if told.facts.get("outcome") == "procedure" else None)


def _terminated(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for a project's termination: it ends the running contract, or else cancels the award
    and tender.
    """
    ended = ocds_contract_releases.ended(where, life, told)
    return ended or _both(_award_fell(where, life, told), _void(where, life, told))


def _struck(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for a reversed ledger entry: a budget update for a contribution, otherwise a
    transaction. None if neither applies.
    """
    if any(posting["from"] == "committed" for posting in told.facts.get("postings", ())):
        return _planning(where, life, told)
    return ocds_contract_releases.MAKERS["money.reclaim"](where, life, told)


MAKERS: dict[str, Maker] = {
    **ocds_contract_releases.MAKERS,
    "money.commit": _planning,
    "money.opening": _imported,
    "money.contribute": _planning,
    "money.strike": _struck,
    "money.supplement": _varied,
    "project.variation": _varied,
    "project.quotations_void": _void,
    "money.terminate": _terminated,
    "project.terminated": _terminated,
    "project.invite": _tender,
    "project.opened": _opened,
    "notice.E1": _award,
    "notice.released": _released,
    "project.award_cancelled": _award_fell,
}


def every(data: Dataset) -> Iterator[tuple[str, list[Json]]]:
    """Yield (ocid, releases) for each project in the dataset that has OCDS releases."""
    for code in data.lives:
        if data.is_mine(code) and (releases := of_project(data, code)):
            yield parts.ocid(code), releases


def _invited(code: str, number: int) -> str:
    """Return the Chinese title of a project's `number`th invitation to quote."""
    return f"{code} 第{number}次报价邀请"  # zh only
