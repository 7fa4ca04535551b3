"""The OC4IDS export: each project from approval to completion, with a summary of its procurement."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.ocds import parts
from micro_projects.disclosure.open_data.ocds import releases as ocds_releases
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.life import ProjectHistory
from micro_projects.disclosure.open_data.tables.life_parts import Contract, Milestone
from micro_projects.disclosure.open_data.tables.tables import as_json
from micro_projects.disclosure.open_data.tables.writing import amount, instant, last_second, midnight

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
    lives = [life for life in data.lives.values() if data.is_mine(life.code) and life.approved is not None]
    if not lives:
        return None
    package = {
        "uri": f"{data.where.folder}/oc4ids.json",
        "version": "0.9",
        "publishedDate": instant(data.newest),
        "publisher": {"name": data.where.office_name, "uri": data.where.base},
        "license": LICENCE.url,
        "publicationPolicy": f"{data.where.base}/open-data",
        "projects": [_project(data, life) for life in lives],
    }
    return as_json(package)


def _project(data: Dataset, life: ProjectHistory) -> Json:
    """Return the OC4IDS object for one project."""
    text, where = data.texts.get(life.code, {}), data.where
    assert life.approved is not None
    budget: Json = {"approvalDate": instant(life.approved.at)}
    if life.approved_fen is not None:
        whole, lines, _ = parts.budget(where, life, "sourceParty")
        budget["amount"] = amount(whole)
        if lines:
            budget["budgetBreakdowns"] = [{"id": "sources", "budgetBreakdown": lines}]
    return _full(
        {
            "id": parts.project_id(life.code),
            "identifiers": [{"id": life.code, "scheme": where.base}],
            "updated": instant(life.seen[-1].at),
            "language": "zh",
            "publicAuthority": parts.office(where),
            "title": life.title,
            "description": text.get("wish"),
            "purpose": text.get("problem"),
            "status": STATUS.get(life.stage),
            "budget": budget,
            "locations": [{"id": "1", "description": life.location}] if life.location else None,
            "benefits": [{"description": text["beneficiaries"]}] if text.get("beneficiaries") else None,
            "implementationPeriod": _period(life),
            "parties": _parties(data, life),
            "completion": _completion(data, life),
            "documents": [
                parts.document(where, told, kind, told.facts.get("notice", ""))
                for told, kind in (
                    (life.acceptance, "completionCertificate"),
                    (life.settlement, "finalAudit"),
                )
                if told is not None
            ],
            "contractingProcesses": [_process(data, life)],
        }
    )


def _full(value: Json) -> Json:
    """Return the dict without its empty values, which OC4IDS does not allow."""
    return {name: one for name, one in value.items() if one not in (None, "", [], {})}


def _period(life: ProjectHistory) -> Json | None:
    """Return a project's implementation period, from its first contract to its latest; None without one."""
    if life.contract is None:
        return None
    first = life.contracts[0].seen.facts["starts_on"]
    return {"startDate": midnight(first), "endDate": last_second(life.contract.ends_on.isoformat())}


def _parties(data: Dataset, life: ProjectHistory) -> list[Json]:
    """Return a project's OC4IDS parties: the sub-district office, contractors and funders."""
    _, _, funders = parts.budget(data.where, life, "sourceParty")
    roles = ["publicAuthority", "buyer", "procuringEntity", "payer", *(["sourceParty"] if funders else [])]
    office = parts.office_party(data.where) | {"roles": roles}
    firms = {c.firm["credit_code"]: c.firm for c in life.contracts}
    if life.award is not None:
        firms[life.award.firm["credit_code"]] = life.award.firm
    menders = [
        {"credit_code": code, "name": name} for code, name in life.menders.items() if code not in firms
    ]
    return [
        office,
        *(parts.firm_party(firm, "supplier", "payee") for firm in firms.values()),
        *(parts.firm_party(firm, "payee") for firm in menders),
        *funders[1:],
    ]


def _completion(data: Dataset, life: ProjectHistory) -> Json | None:
    """Return a project's OC4IDS completion details, or None if it has not been accepted."""
    if life.acceptance is None:
        return None
    completion: Json = {"endDate": instant(life.acceptance.at), "finalScope": life.acceptance.text}
    if life.settlement is not None:
        completion |= {
            "finalValueDetails": life.settlement.text,
            "finalValue": _final_value(data, life, life.settlement.facts),
        }
    return _full(completion)


def _final_value(data: Dataset, life: ProjectHistory, settled: Mapping[str, Any]) -> Json | None:
    """Return a project's final cost, paid or not, excluding advances owed back; None if the account is redacted."""
    if life.exact and not settled:
        return None
    owed = settled.get("owed", 0) if life.exact else 0
    if life.exact and not (data.only_counted or data.with_advances):
        owed -= life.owed_back_fen
    return amount(settled.get("paid", 0) + settled.get("retention", 0) + owed)


def _process(data: Dataset, life: ProjectHistory) -> Json:
    """Return a project's OC4IDS contracting process, with links to its OCDS releases."""
    releases = ocds_releases.of_project(data, life.code)
    address = f"{data.where.folder}/ocds-releases.json"
    return {
        "id": parts.ocid(life.code),
        "summary": _summary(data, life),
        "releases": [
            {"id": r["id"], "tag": r["tag"], "date": r["date"], "url": f"{address}#{r['id']}"}
            for r in releases
        ],
    }


def _summary(data: Dataset, life: ProjectHistory) -> Json:
    """Return the OC4IDS summary of a project's tender, contract, payments and milestones."""
    contract, nature = life.contract, NATURE.get(life.kind)
    summary = {
        "ocid": parts.ocid(life.code),
        "externalReference": contract.seen.facts["number"] if contract else None,
        "nature": [nature] if nature else None,
        "title": life.title,
        "status": _status(life),
        "tender": _tender(data, life),
        "suppliers": [parts.firm(contract.firm)] if contract else None,
    }
    if contract is not None:
        facts = contract.seen.facts
        summary |= {
            "contractValue": amount(facts["amount"]),
            "contractPeriod": {
                "startDate": midnight(facts["starts_on"]),
                "endDate": last_second(facts["ends_on"]),
            },
            "modifications": _modifications(contract),
            "transactions": [parts.transaction(data.where, one) for one in life.transactions if one.contract],
            "milestones": [_milestone(life, m) for m in contract.milestones],
        }
    if life.settlement is not None:
        summary["finalValue"] = _final_value(data, life, life.settlement.facts)
    return _full(summary)


def _status(life: ProjectHistory) -> str:
    """Return a project's OC4IDS contracting status: `pre-award`, `active` or `closed`."""
    if life.settlement is not None or life.terminated is not None:
        return "closed"
    withheld = life.signed and life.contract is None and life.stage != "procuring"
    return "active" if life.running is not None or withheld else "pre-award"


def _tender(data: Dataset, life: ProjectHistory) -> Json | None:
    """Return the OC4IDS tender details of a project's latest invitation to quote, or None."""
    if not life.invitations:
        return None
    last = life.invitations[-1]
    tender: Json = {"procurementMethod": "direct" if last.seen.facts.get("method") == "single" else "open"}
    if life.approved_fen is not None:
        tender["costEstimate"] = amount(life.public_fen + life.contributed_fen)
    if last.opened is not None:
        tender["numberOfTenderers"] = len(last.quotations)
        tender["tenderers"] = [
            parts.firm({"credit_code": q["contractor"], "name": q.get("name", "")}) for q in last.quotations
        ]
    tender["procuringEntity"] = parts.office(data.where)
    return _full(tender)


def _modifications(contract: Contract) -> list[Json]:
    """Return a contract's changes as OC4IDS modifications, with old and new values and end dates."""
    made, value, days = [], contract.signed_fen, 0
    for change in contract.changes:
        before, until = value, contract.last_day(days)
        value, days = value + change.fen, days + change.days
        kinds = (("value", change.fen), ("duration", change.days), ("scope", change.scope))
        one = {
            "id": change.id,
            "date": instant(change.seen.at),
            "description": change.seen.text,
            "rationale": change.why,
            "type": next((kind for kind, changed in kinds if changed), None),
            "releaseID": parts.release_id(change.seen),
            "oldContractValue": amount(before),
            "newContractValue": amount(value),
            "oldContractPeriod": {"endDate": last_second(until.isoformat())},
            "newContractPeriod": {"endDate": last_second(contract.last_day(days).isoformat())},
        }
        made.append(_full(one))
    return made


def _milestone(life: ProjectHistory, milestone: Milestone) -> Json:
    """Return a contract milestone as an OC4IDS object."""
    plan, verified = milestone.plan, milestone.verified
    return _full(
        {
            "id": str(milestone.number),
            "title": plan["title"],
            "type": "delivery",
            "description": plan["evidence"],
            "dueDate": last_second(milestone.due_on.isoformat() if life.undoes else plan["due_on"]),
            "status": "met" if verified else "notMet" if milestone.dropped else "scheduled",
            "dateMet": instant(verified.at) if verified else None,
            "value": amount(plan["amount"]),
        }
    )
