"""OCDS releases for papers. They come in any order, so a project's papers all update one contract."""

from __future__ import annotations

from typing import Any

from micro_projects.disclosure.open_data.ocds import building_blocks
from micro_projects.disclosure.open_data.tables.input_types import DatasetScope, Disclosure
from micro_projects.disclosure.open_data.tables.paper_records import PaperRecord, make_local_code
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.value_formats import amount, last_second, midnight

Json = dict[str, Any]


def build_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """Return the release for a paper or its withdrawal, or None if OCDS has no place for it."""
    paper = history.papers.by_number.get(entry.facts.get("number", 0))
    if paper is None or paper.kind not in ("comparison", "contract", "change", "account"):
        return None
    if paper.kind == "comparison":
        return _build_bids(scope, history, paper)
    release = _build_contract(scope, history)
    if paper.kind == "contract":
        firm = history.papers.find_firm(paper)
        award = {
            "id": f"{history.code}-AP{paper.facts['number']}",
            "status": "cancelled" if paper.withdrawn else "active",
            "value": amount(paper.fen),
            "suppliers": [building_blocks.contractor_reference(firm)],
        }
        release["awards"] = [*(other for other in release["awards"] if other["id"] != award["id"]), award]
        release["parties"].append(building_blocks.contractor_party(firm, "supplier"))
    tag = {"contract": "contract", "change": "contractAmendment", "account": "contractTermination"}[
        paper.kind
    ]
    return release | {"tag": ["contractUpdate" if paper.withdrawn else tag]}


def build_transaction(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """Return the release for what a paper paid or brought back."""
    if not history.transactions or (made := history.transactions[-1]).seen is not entry:
        return None
    release = _build_contract(scope, history)
    transaction = building_blocks.transaction(scope, made) | {"uri": building_blocks.page(scope, entry)}
    release["contracts"][0]["implementation"] = {"transactions": [transaction]}
    release["parties"].append(building_blocks.contractor_party(made.firm, "payee"))
    return release | {"tag": ["implementation"]}


def _build_contract(scope: DatasetScope, history: ProjectHistory) -> Json:
    """Return the contract as it now stands. A null removes what a withdrawn paper had said."""
    papers, on_screen = history.papers, history.contract
    signed = papers.find_latest("contract")
    award_id = f"{history.code}-AP{signed.facts['number'] if signed else ''}"
    total, due_on = sum(history.sum_contracts()), papers.find_due_day()
    has_ended = papers.find_latest("account") or history.terminated or history.settlement
    contract: Json = {
        "id": f"{history.code}-CP",
        "awardID": award_id,
        "status": "terminated" if has_ended else "active",
        "value": amount(total) if signed or on_screen else {"amount": None},
        "dateSigned": midnight(signed.day) if signed else None,
        "period": {"endDate": last_second(due_on) if due_on else None},
    }
    if on_screen and not history.is_replaced:
        award_id = building_blocks.award_id(history, on_screen.award)
        contract |= {"id": building_blocks.contract_id(history, on_screen), "awardID": award_id}
        contract["period"] = {"endDate": last_second(due_on or on_screen.ends_on.isoformat())}
        del contract["dateSigned"]
    return {
        "contracts": [contract],
        "awards": [{"id": award_id, "status": "active"}],  # OCDS requires one for every contract
        "parties": [building_blocks.office_party(scope)],
    }


def _build_bids(scope: DatasetScope, history: ProjectHistory, paper: PaperRecord) -> Json:
    lines = paper.facts.get("paper_lines", ())
    winner = history.papers.find_firm(paper)
    names = [line.get("name") or "" for line in lines]
    firms = {name: {"credit_code": make_local_code(name), "name": name} for name in names}
    firms[winner["name"]] = winner
    bids = [
        {
            "id": f"{building_blocks.tender_id(history)}P{paper.facts['number']}-{position}",
            "status": "withdrawn" if paper.withdrawn else "valid",
            "date": midnight(paper.day),
            "tenderers": [building_blocks.contractor_reference(firms[name])],
            "value": amount(line["fen"]),
        }
        for position, (name, line) in enumerate(zip(names, lines, strict=True), 1)
    ]
    tender = {
        "id": building_blocks.tender_id(history),
        "status": "complete" if history.papers.find_latest("comparison") else "withdrawn",
        "procurementMethod": "limited" if len(lines) > 1 else "direct",
    }
    parties = (building_blocks.contractor_party(firm, "tenderer") for firm in firms.values())
    return {
        "tag": ["tenderUpdate" if paper.withdrawn else "tender"],
        "tender": tender,
        "parties": [building_blocks.office_party(scope), *parties],
        **({"bids": {"details": bids}} if bids else {}),
    }
