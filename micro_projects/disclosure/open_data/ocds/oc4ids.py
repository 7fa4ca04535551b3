"""The OC4IDS export: each project from approval to completion, with a summary of its procurement."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.ocds import building_blocks
from micro_projects.disclosure.open_data.ocds import releases as ocd_releases
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.history_records import Contract, Milestone
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.tables import as_json
from micro_projects.disclosure.open_data.tables.value_formats import amount, instant, last_second, midnight
from micro_projects.disclosure.open_data.tables.versions import Version

Json = dict[str, Any]
STATUS = {
    "approved": "preparation",
    "funded": "preparation",
    "procuring": "preparation",
    "contracted": "implementation",
    "executing": "implementation",
    "suspended": "implementation",
    "acceptance": "implementation",
    "rectifying": "implementation",
    "accepted": "completion",
    "settling": "completion",
    "settled": "maintenance",
    "evaluating": "maintenance",
    "closed": "maintenance",
    "closed_with_reservations": "maintenance",
    "terminated": "cancelled",
}
NATURE = {"works": "construction"}
"""OC4IDS has no code for the other project kinds."""


def projects(data: Dataset) -> bytes | None:
    """Return the OC4IDS project package as JSON, or None if no project is funded (empty packages are invalid)."""
    histories = [
        history
        for history in data.lives.values()
        if data.is_mine(history.code) and history.approved is not None
    ]
    if not histories:
        return None
    package = {
        "uri": f"{data.where.folder}/oc4ids.json",
        "version": "0.9",
        "publishedDate": instant(data.newest),
        "publisher": {"name": data.where.office_name, "uri": data.where.base},
        "license": LICENCE.url,
        "publicationPolicy": f"{data.where.base}/open-data",
        "projects": [_build_project(data, history) for history in histories],
    }
    return as_json(package)


def _build_project(data: Dataset, history: ProjectHistory) -> Json:
    text = data.texts.get(history.code, {})
    scope = data.where
    assert history.approved is not None
    budget: Json = {"approvalDate": instant(history.approved.at)}
    if history.approved_fen is not None:
        total_fen, lines, _ = building_blocks.budget(scope, history, "sourceParty")
        budget["amount"] = amount(total_fen)
        if lines:
            budget["budgetBreakdowns"] = [{"id": "sources", "budgetBreakdown": lines}]
    return _drop_empty_values(
        {
            "id": building_blocks.project_id(history.code, scope.oc4ids_prefix),
            "identifiers": [{"id": history.code, "scheme": scope.base}],
            "updated": instant(history.seen[-1].at),
            "language": "zh",
            "publicAuthority": building_blocks.office(scope),
            "title": history.title,
            "description": text.get("wish"),
            "purpose": text.get("problem"),
            "status": STATUS.get(history.stage),
            "budget": budget,
            "locations": [{"id": "1", "description": history.location}] if history.location else None,
            "benefits": [{"description": text["beneficiaries"]}] if text.get("beneficiaries") else None,
            "implementationPeriod": _build_implementation_period(history),
            "parties": _build_parties(data, history),
            "completion": _build_completion(data, history),
            "documents": [
                building_blocks.document(scope, entry, kind, entry.facts.get("notice", ""))
                for entry, kind in (
                    (history.acceptance, "completionCertificate"),
                    (history.settlement, "finalAudit"),
                )
                if entry is not None
            ],
            "contractingProcesses": [_build_contracting_process(data, history)],
        }
    )


def _drop_empty_values(value: Json) -> Json:
    """Return the dict without its empty values, which OC4IDS does not allow."""
    return {name: item for name, item in value.items() if item not in (None, "", [], {})}


def _build_implementation_period(history: ProjectHistory) -> Json | None:
    """Return a project's implementation period, from its first contract to its latest; None without one."""
    if history.contract is None:
        return None
    first = history.contracts[0].seen.facts["starts_on"]
    return {"startDate": midnight(first), "endDate": last_second(history.contract.ends_on.isoformat())}


def _build_parties(data: Dataset, history: ProjectHistory) -> list[Json]:
    _, _, funders = building_blocks.budget(data.where, history, "sourceParty")
    roles = ["publicAuthority", "buyer", "procuringEntity", "payer", *(["sourceParty"] if funders else [])]
    office = building_blocks.office_party(data.where) | {"roles": roles}
    contractors = {contract.firm["credit_code"]: contract.firm for contract in history.contracts}
    if history.award is not None:
        contractors[history.award.firm["credit_code"]] = history.award.firm
    for paper in history.papers.list_standing("contract"):
        firm = history.papers.find_firm(paper)
        contractors[firm["credit_code"]] = firm
    payees = {made.firm["credit_code"]: made.firm["name"] for made in history.transactions if made.day}
    repairers = [
        {"credit_code": code, "name": name}
        for code, name in (history.menders | payees).items()
        if code not in contractors
    ]
    return [
        office,
        *(
            building_blocks.contractor_party(contractor, "supplier", "payee")
            for contractor in contractors.values()
        ),
        *(building_blocks.contractor_party(contractor, "payee") for contractor in repairers),
        *funders[1:],
    ]


def _build_completion(data: Dataset, history: ProjectHistory) -> Json | None:
    if history.acceptance is None:
        return None
    entry = history.acceptance
    ended_at = midnight(entry.facts["accepted_on"]) if "paper_number" in entry.facts else instant(entry.at)
    completion: Json = {"endDate": ended_at, "finalScope": entry.text}
    if history.settlement is not None:
        completion |= {
            "finalValueDetails": history.settlement.text,
            "finalValue": _compute_final_value(history, history.settlement.facts),
        }
    return _drop_empty_values(completion)


def _compute_final_value(history: ProjectHistory, settlement: Mapping[str, Any]) -> Json | None:
    """Return a project's final cost, paid or not, excluding advances owed back; None if the account is redacted."""
    spent = settlement.get("paid", 0) + settlement.get("retention", 0)
    if history.version == Version.V0_1:
        return amount(spent)
    return amount(spent + settlement.get("owed", 0) - history.owed_back_fen) if settlement else None


def _build_contracting_process(data: Dataset, history: ProjectHistory) -> Json:
    """Return a project's OC4IDS contracting process, with links to its OCDS releases."""
    releases = ocd_releases.of_project(data, history.code)
    address = f"{data.where.folder}/ocds-releases.json"
    return {
        "id": building_blocks.ocid(history.code, data.where.ocds_prefix),
        "summary": _build_process_summary(data, history),
        "releases": [
            {
                "id": release["id"],
                "tag": release["tag"],
                "date": release["date"],
                "url": f"{address}#{release['id']}",
            }
            for release in releases
        ],
    }


def _build_process_summary(data: Dataset, history: ProjectHistory) -> Json:
    contract = history.contract
    nature = NATURE.get(history.kind)
    summary = {
        "ocid": building_blocks.ocid(history.code, data.where.ocds_prefix),
        "externalReference": contract.seen.facts["number"] if contract else None,
        "nature": [nature] if nature else None,
        "title": history.title,
        "status": _get_contracting_status(history),
        "tender": _build_tender(data, history),
        "suppliers": [building_blocks.contractor_reference(contract.firm)] if contract else None,
    }
    if contract is not None:
        facts = contract.seen.facts
        summary |= {
            "contractValue": amount(facts["amount"]),
            "contractPeriod": {
                "startDate": midnight(facts["starts_on"]),
                "endDate": last_second(facts["ends_on"]),
            },
            "modifications": _build_modifications(contract, data.where.ocds_prefix),
            "transactions": [
                building_blocks.transaction(data.where, transaction)
                for transaction in history.transactions
                if transaction.contract
            ],
            "milestones": [_build_milestone(history, milestone) for milestone in contract.milestones],
        }
    if history.on_paper:
        summary |= _summarise_papers(data, history)
    if history.settlement is not None:
        summary["finalValue"] = _compute_final_value(history, history.settlement.facts)
    return _drop_empty_values(summary)


def _summarise_papers(data: Dataset, history: ProjectHistory) -> Json:
    """Return the parts of a project's summary that its papers decide."""
    transactions = [made for made in history.transactions if made.contract or made.day]
    summary: Json = {"transactions": [building_blocks.transaction(data.where, made) for made in transactions]}
    if contract := history.papers.find_latest("contract"):
        due_on = contract.facts.get("until_on")
        summary |= {
            "externalReference": contract.facts.get("document_number"),
            "suppliers": [building_blocks.contractor_reference(history.papers.find_firm(contract))],
            "contractValue": amount(history.sum_contracts()[0]),
            "contractPeriod": due_on and {"endDate": last_second(due_on)},
        }
    return summary


def _get_contracting_status(history: ProjectHistory) -> str:
    """Return a project's OC4IDS contracting status: `pre-award`, `active` or `closed`."""
    if history.settlement is not None or history.terminated is not None:
        return "closed"
    if history.papers.list_standing("contract", "payment", "reimbursement"):
        return "active"
    is_redacted = history.signed and history.contract is None and history.stage != "procuring"
    return "active" if history.running is not None or is_redacted else "pre-award"


def _build_tender(data: Dataset, history: ProjectHistory) -> Json | None:
    if not history.invitations:
        return None
    invitation = history.invitations[-1]
    tender: Json = {"procurementMethod": invitation.ocds_method}
    if history.approved_fen is not None:
        tender["costEstimate"] = amount(history.public_fen + history.contributed_fen)
    if invitation.opened is not None:
        tender["numberOfTenderers"] = len(invitation.quotations)
        tender["tenderers"] = [
            building_blocks.contractor_reference(
                {"credit_code": quotation["contractor"], "name": quotation.get("name", "")}
            )
            for quotation in invitation.quotations
        ]
    tender["procuringEntity"] = building_blocks.office(data.where)
    return _drop_empty_values(tender)


def _build_modifications(contract: Contract, ocds_prefix: str) -> list[Json]:
    """Return a contract's changes as OC4IDS modifications, with old and new values and end dates."""
    modifications = []
    value = contract.signed_fen
    days = 0
    for change in contract.changes:
        old_value = value
        old_end = contract.last_day(days)
        value = value + change.fen
        days = days + change.days
        kinds = (("value", change.fen), ("duration", change.days), ("scope", change.scope))
        modification = {
            "id": change.id,
            "date": instant(change.seen.at),
            "description": change.seen.text,
            "rationale": change.why,
            "type": next((kind for kind, changed in kinds if changed), None),
            "releaseID": building_blocks.release_id(change.seen, ocds_prefix),
            "oldContractValue": amount(old_value),
            "newContractValue": amount(value),
            "oldContractPeriod": {"endDate": last_second(old_end.isoformat())},
            "newContractPeriod": {"endDate": last_second(contract.last_day(days).isoformat())},
        }
        modifications.append(_drop_empty_values(modification))
    return modifications


def _build_milestone(history: ProjectHistory, milestone: Milestone) -> Json:
    plan = milestone.plan
    verified = milestone.verified
    return _drop_empty_values(
        {
            "id": str(milestone.number),
            "title": plan["title"],
            "type": "delivery",
            "description": plan["evidence"],
            "dueDate": last_second(
                milestone.due_on.isoformat() if history.version >= Version.V0_2 else plan["due_on"]
            ),
            "status": "met" if verified else "notMet" if milestone.dropped else "scheduled",
            "dateMet": instant(verified.at) if verified else None,
            "value": amount(plan["amount"]),
        }
    )
