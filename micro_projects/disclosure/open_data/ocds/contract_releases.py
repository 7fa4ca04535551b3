"""OCDS releases for a contract's signing, payments, progress, amendments and end, one per log entry."""

from __future__ import annotations

from collections.abc import Callable
from itertools import takewhile
from typing import Any

from micro_projects.disclosure.open_data.ocds import parts
from micro_projects.disclosure.open_data.tables.disclosed import Disclosure, Where
from micro_projects.disclosure.open_data.tables.life import ProjectHistory
from micro_projects.disclosure.open_data.tables.life_parts import Contract, voids_acceptance
from micro_projects.disclosure.open_data.tables.writing import amount, instant, last_second, midnight

Json = dict[str, Any]
Maker = Callable[[Where, ProjectHistory, Disclosure], Json | None]


def _contract(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for a contract's signing, or None if the log entry `told` signed none."""
    signed = life.contract
    if signed is None or signed.seen is not told:
        return None
    facts = told.facts
    contract = {
        **_reference(life, signed),
        "title": life.title,
        "description": facts["number"],
        "status": "active",
        "period": {"startDate": midnight(facts["starts_on"]), "endDate": last_second(facts["ends_on"])},
        "value": amount(facts["amount"]),
        "dateSigned": midnight(facts["signed_on"]),
        "documents": [parts.document(where, told, "contractSummary", facts["number"])],
        "implementation": {
            "milestones": [
                {
                    "id": str(m.number),
                    "title": m.plan["title"],
                    "type": "delivery",
                    "description": m.plan["evidence"],
                    "dueDate": last_second(m.plan["due_on"]),
                    "status": "scheduled",
                }
                for m in signed.milestones
            ]
        },
    }
    award: Json = {"id": parts.award_id(life, signed.award), "status": "active"}
    party = parts.firm_party(signed.firm, "tenderer", "supplier", "payee")
    made: Json = {"tag": ["contract"], "contracts": [contract], "parties": [parts.office_party(where), party]}
    if "method" in facts:  # a small purchase has no earlier tender or award release
        party["roles"].remove("tenderer")
        award |= {"value": amount(facts["amount"]), "suppliers": [parts.firm(signed.firm)]}
        made["tender"] = {"id": parts.tender_id(life), "status": "complete", "procurementMethod": "direct"}
    return made | ({"awards": [award]} if signed.award else {})


def _reference(life: ProjectHistory, contract: Contract) -> Json:
    """Return the OCDS contract and award ids that identify a contract in a release."""
    return {
        "id": parts.contract_id(life, contract),
        "awardID": parts.award_id(life, contract.award),
    }


def _transaction(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for a payment, reversal or reclaim, or None if the log entry `told` made no contract
    transaction.
    """
    made = life.transactions[-1] if life.transactions else None
    if made is None or made.seen is not told or made.contract is None:
        return None
    transaction = parts.transaction(where, made) | {"uri": parts.page(where, told)}
    one = _reference(life, made.contract) | {"implementation": {"transactions": [transaction]}}
    payee = parts.firm_party(made.firm, "payee")
    return {"tag": ["implementation"], "contracts": [one], "parties": [parts.office_party(where), payee]}


def _milestone(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release that marks a milestone as met, or None if it is unknown."""
    contract, number = life.contract, told.facts.get("milestone")
    if contract is None or number is None:
        return None
    met = {"id": str(number), "status": "met", "dateMet": instant(told.at), "dateModified": instant(told.at)}
    return _progress(life, contract, {"milestones": [met]})


def _sent_back(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release that marks a rejected milestone as not met, or None if it is unknown."""
    contract, number = life.contract, told.facts.get("milestone")
    if contract is None or number is None:
        return None
    missed = {"id": str(number), "status": "notMet", "dateModified": instant(told.at)}
    return _progress(life, contract, {"milestones": [missed]})


def _progress(life: ProjectHistory, contract: Contract, implementation: Json) -> Json:
    """Return an OCDS `implementationUpdate` release for a contract."""
    one = _reference(life, contract) | {"implementation": implementation}
    return {"tag": ["implementationUpdate"], "contracts": [one]}


def amendment(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS amendment release for a variation or resumption of the running contract, or None if the log
    entry `told` is neither.
    """
    contract = life.running
    change = contract.changes[-1] if contract and contract.changes else None
    if contract is None or change is None or change.seen is not told:
        return None
    told_as = {
        "id": f"{parts.contract_id(life, contract)}-{change.id}",
        "date": instant(told.at),
        "description": told.text,
        "releaseID": parts.release_id(told),
    }
    amended = _reference(life, contract) | {
        "value": amount(contract.fen),
        "period": {
            "startDate": midnight(contract.seen.facts["starts_on"]),
            "endDate": last_second(contract.ends_on.isoformat()),
        },
        "amendments": [told_as | ({"rationale": change.why} if change.why else {})],
    }
    left = [m for m in contract.milestones if m.verified is None]
    if left and change.days and life.undoes:
        due = [{"id": str(m.number), "dueDate": last_second(m.due_on.isoformat())} for m in left]
        amended["implementation"] = {"milestones": due}
    return {"tag": ["contractAmendment"], "contracts": [amended]}


def _accepted(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release that adds a completion certificate, or None if there is no contract."""
    if life.contract is None:
        return None
    done = parts.document(where, told, "completionCertificate", told.facts.get("notice", ""))
    return _progress(life, life.contract, {"documents": [done]})


def _moved(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the release for a stage change that voids an acceptance or ends a contract, or None.

    OCDS cannot remove documents, so voided acceptance notices lose their type and state the reason.
    """
    if life.contract is None or not (life.undoes and voids_acceptance(told)):
        return ended(where, life, told)
    since = takewhile(lambda one: not voids_acceptance(one), reversed(life.seen[:-1]))
    void = [
        {"id": one.id, "documentType": None, "description": told.text}
        for one in since
        if one.kind == "notice.E3"
    ]
    return _progress(life, life.contract, {"documents": void}) if void else None


def ended(where: Where, life: ProjectHistory, told: Disclosure) -> Json | None:
    """Return the OCDS release for a contract's completion, replacement or termination; None if the log entry `told`
    ended none.
    """
    one = next((c for c in life.contracts if c.ended is told), None)
    if one is None:
        return None
    contract = _reference(life, one) | {"status": "terminated"}
    undone = [m for m in one.milestones if m.dropped]
    if undone:
        missed = [{"id": str(m.number), "status": "notMet", "dateModified": instant(told.at)} for m in undone]
        contract["implementation"] = {"milestones": missed}
    if told.kind == "notice.E4":
        contract["documents"] = [parts.document(where, told, "finalAudit", told.facts.get("notice", ""))]
    return {"tag": ["contractTermination"], "contracts": [contract]}


MAKERS: dict[str, Maker] = {
    "money.contract": _contract,
    "money.pay": _transaction,
    "money.release_retention": _transaction,
    "money.reverse": _transaction,
    "money.reclaim": _transaction,
    "project.milestone": _milestone,
    "project.milestone_returned": _sent_back,
    "money.reduce": amendment,
    "project.resume": amendment,
    "notice.E3": _accepted,
    "notice.E4": ended,
    "money.replace": ended,
    "project.moved": _moved,
}
