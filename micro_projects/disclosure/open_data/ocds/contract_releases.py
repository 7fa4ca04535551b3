"""OCDS releases for a contract's signing, payments, progress, amendments and end, one per log entry."""

from __future__ import annotations

from collections.abc import Callable
from itertools import takewhile
from typing import Any

from micro_projects.disclosure.open_data.ocds import building_blocks
from micro_projects.disclosure.open_data.tables.history_records import Contract, voids_acceptance
from micro_projects.disclosure.open_data.tables.input_types import DatasetScope, Disclosure
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.value_formats import amount, instant, last_second, midnight
from micro_projects.disclosure.open_data.tables.versions import Version

Json = dict[str, Any]
Maker = Callable[[DatasetScope, ProjectHistory, Disclosure], Json | None]


def _build_contract_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    signed_contract = history.contract
    if signed_contract is None or signed_contract.seen is not entry:
        return None
    facts = entry.facts
    contract = {
        **_build_contract_reference(history, signed_contract),
        "title": history.title,
        "description": facts["number"],
        "status": "active",
        "period": {"startDate": midnight(facts["starts_on"]), "endDate": last_second(facts["ends_on"])},
        "value": amount(facts["amount"]),
        "dateSigned": midnight(facts["signed_on"]),
        "documents": [building_blocks.document(scope, entry, "contractSummary", facts["number"])],
        "implementation": {
            "milestones": [
                {
                    "id": str(milestone.number),
                    "title": milestone.plan["title"],
                    "type": "delivery",
                    "description": milestone.plan["evidence"],
                    "dueDate": last_second(milestone.plan["due_on"]),
                    "status": "scheduled",
                }
                for milestone in signed_contract.milestones
            ]
        },
    }
    award: Json = {"id": building_blocks.award_id(history, signed_contract.award), "status": "active"}
    party = building_blocks.contractor_party(signed_contract.firm, "tenderer", "supplier", "payee")
    release: Json = {
        "tag": ["contract"],
        "contracts": [contract],
        "parties": [building_blocks.office_party(scope), party],
    }
    if "method" in facts:  # a small purchase has no earlier tender or award release
        party["roles"].remove("tenderer")
        award |= {
            "value": amount(facts["amount"]),
            "suppliers": [building_blocks.contractor_reference(signed_contract.firm)],
        }
        release["tender"] = {
            "id": building_blocks.tender_id(history),
            "status": "complete",
            "procurementMethod": "direct",
        }
    return release | ({"awards": [award]} if signed_contract.award else {})


def _build_contract_reference(history: ProjectHistory, contract: Contract) -> Json:
    return {
        "id": building_blocks.contract_id(history, contract),
        "awardID": building_blocks.award_id(history, contract.award),
    }


def _build_transaction_release(
    scope: DatasetScope, history: ProjectHistory, entry: Disclosure
) -> Json | None:
    """Cover a payment, reversal or reclaim; return None if `entry` made no contract transaction."""
    latest = history.transactions[-1] if history.transactions else None
    if latest is None or latest.seen is not entry or latest.contract is None:
        return None
    transaction = building_blocks.transaction(scope, latest) | {"uri": building_blocks.page(scope, entry)}
    contract = _build_contract_reference(history, latest.contract) | {
        "implementation": {"transactions": [transaction]}
    }
    payee = building_blocks.contractor_party(latest.firm, "payee")
    return {
        "tag": ["implementation"],
        "contracts": [contract],
        "parties": [building_blocks.office_party(scope), payee],
    }


def _build_milestone_met_release(
    scope: DatasetScope, history: ProjectHistory, entry: Disclosure
) -> Json | None:
    contract = history.contract
    number = entry.facts.get("milestone")
    if contract is None or number is None:
        return None
    met = {
        "id": str(number),
        "status": "met",
        "dateMet": instant(entry.at),
        "dateModified": instant(entry.at),
    }
    return _build_progress_release(history, contract, {"milestones": [met]})


def _build_milestone_rejected_release(
    scope: DatasetScope, history: ProjectHistory, entry: Disclosure
) -> Json | None:
    contract = history.contract
    number = entry.facts.get("milestone")
    if contract is None or number is None:
        return None
    missed = {"id": str(number), "status": "notMet", "dateModified": instant(entry.at)}
    return _build_progress_release(history, contract, {"milestones": [missed]})


def _build_progress_release(history: ProjectHistory, contract: Contract, implementation: Json) -> Json:
    contract_update = _build_contract_reference(history, contract) | {"implementation": implementation}
    return {"tag": ["implementationUpdate"], "contracts": [contract_update]}


def amendment(where: DatasetScope, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the release for a variation or resumption, or None if the entry `told` is neither."""
    contract = life.running
    change = contract.changes[-1] if contract and contract.changes else None
    if contract is None or change is None or change.seen is not told:
        return None
    amendment_fields = {
        "id": f"{building_blocks.contract_id(life, contract)}-{change.id}",
        "date": instant(told.at),
        "description": told.text,
        "releaseID": building_blocks.release_id(told, where.ocds_prefix),
    }
    amended = _build_contract_reference(life, contract) | {
        "value": amount(contract.fen),
        "period": {
            "startDate": midnight(contract.seen.facts["starts_on"]),
            "endDate": last_second(contract.ends_on.isoformat()),
        },
        "amendments": [amendment_fields | ({"rationale": change.why} if change.why else {})],
    }
    unverified = [milestone for milestone in contract.milestones if milestone.verified is None]
    if unverified and change.days and life.version >= Version.V0_2:
        due = [
            {"id": str(milestone.number), "dueDate": last_second(milestone.due_on.isoformat())}
            for milestone in unverified
        ]
        amended["implementation"] = {"milestones": due}
    return {"tag": ["contractAmendment"], "contracts": [amended]}


def _build_acceptance_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    if history.contract is None:
        return None
    certificate = building_blocks.document(
        scope, entry, "completionCertificate", entry.facts.get("notice", "")
    )
    return _build_progress_release(history, history.contract, {"documents": [certificate]})


def _build_stage_change_release(
    scope: DatasetScope, history: ProjectHistory, entry: Disclosure
) -> Json | None:
    """Return the release for a voided acceptance or an ended contract, or None.

    OCDS cannot remove documents, so voided acceptance notices lose their type and state why.
    """
    if history.contract is None or history.version == Version.V0_1 or not voids_acceptance(entry):
        return ended(scope, history, entry)
    recent_entries = takewhile(lambda earlier: not voids_acceptance(earlier), reversed(history.seen[:-1]))
    voided_documents = [
        {"id": earlier.id, "documentType": None, "description": entry.text}
        for earlier in recent_entries
        if earlier.kind == "notice.E3"
    ]
    return (
        _build_progress_release(history, history.contract, {"documents": voided_documents})
        if voided_documents
        else None
    )


def ended(where: DatasetScope, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the release for a contract's completion, replacement or termination, or None."""
    ended_contract = next((candidate for candidate in life.contracts if candidate.ended is told), None)
    if ended_contract is None:
        return None
    contract = _build_contract_reference(life, ended_contract) | {"status": "terminated"}
    dropped = [milestone for milestone in ended_contract.milestones if milestone.dropped]
    if dropped:
        missed = [
            {"id": str(milestone.number), "status": "notMet", "dateModified": instant(told.at)}
            for milestone in dropped
        ]
        contract["implementation"] = {"milestones": missed}
    if told.kind == "notice.E4":
        contract["documents"] = [
            building_blocks.document(where, told, "finalAudit", told.facts.get("notice", ""))
        ]
    return {"tag": ["contractTermination"], "contracts": [contract]}


def _build_correction_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """Return the OCDS release that tells readers of earlier releases about a contract's corrected terms."""
    signed = history.contract
    if signed is None or entry.facts.get("corrected_record") != "contract":
        return None
    facts = signed.seen.facts
    contract = {
        **_build_contract_reference(history, signed),
        "value": amount(signed.fen),
        "period": {
            "startDate": midnight(facts["starts_on"]),
            "endDate": last_second(signed.ends_on.isoformat()),
        },
        "dateSigned": midnight(facts["signed_on"]),
        "documents": [building_blocks.document(scope, entry, "contractSummary", facts["number"])],
    }
    return {"tag": ["contractUpdate"], "contracts": [contract]}


MAKERS: dict[str, Maker] = {
    "correction": _build_correction_release,
    "money.contract": _build_contract_release,
    "money.pay": _build_transaction_release,
    "money.release_retention": _build_transaction_release,
    "money.reverse": _build_transaction_release,
    "money.reclaim": _build_transaction_release,
    "project.milestone": _build_milestone_met_release,
    "project.milestone_returned": _build_milestone_rejected_release,
    "money.reduce": amendment,
    "project.resume": amendment,
    "notice.E3": _build_acceptance_release,
    "notice.E4": ended,
    "money.replace": ended,
    "project.moved": _build_stage_change_release,
}
