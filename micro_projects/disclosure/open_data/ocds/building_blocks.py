"""Building blocks for OCDS and OC4IDS: identifiers, organisations and documents.

Identifiers derive from our codes and the publisher's prefix. Both standards require a prefix registered with the
Open Contracting Partnership; the default prefix says that it is unregistered.
"""

from __future__ import annotations

from typing import Any

from micro_projects.disclosure.open_data.tables.history_records import Contract, Transaction
from micro_projects.disclosure.open_data.tables.input_types import DatasetScope, Disclosure
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.value_formats import amount

OCID_PREFIX = "ocds-unregistered"
OC4IDS_PREFIX = "oc4ids-unregistered"
FIRMS = "CN-SAIC"
"""The org-id.guide scheme for unified social credit codes."""
OFFICES = "CN-PLACE"
"""Our own scheme for area codes, since org-id.guide lists none."""
CATEGORIES = {"works": "works", "goods": "goods", "service": "services"}

Json = dict[str, Any]


def ocid(code: str, prefix: str = "") -> str:
    """Return a project's OCDS contracting process id, which stays the same if the contractor is replaced."""
    return f"{prefix or OCID_PREFIX}-{code}"


def project_id(code: str, prefix: str = "") -> str:
    return f"{prefix or OC4IDS_PREFIX}-{code}"


def release_id(told: Disclosure, prefix: str = "") -> str:
    return f"{ocid(told.about, prefix)}-{told.id}"


def contract_id(life: ProjectHistory, contract: Contract) -> str:
    """Return a contract's OCDS id, such as `FT-LH-2025-001-C1` for a project's first."""
    return f"{life.code}-C{contract.number}"


def award_id(life: ProjectHistory, number: int) -> str:
    """Return an award's OCDS id, such as `FT-LH-2025-001-A1`."""
    return f"{life.code}-A{number}"


def tender_id(life: ProjectHistory) -> str:
    """Return a project's OCDS tender id, such as `FT-LH-2025-001-T`. Later invitations amend the same tender."""
    return f"{life.code}-T"


def office(where: DatasetScope) -> Json:
    """Return an OCDS organisation reference to the sub-district office, which is the buyer and payer."""
    return {"id": f"{OFFICES}-{where.office}", "name": where.office_name}


def office_party(where: DatasetScope) -> Json:
    return {
        **office(where),
        "identifier": {"scheme": OFFICES, "id": where.office, "legalName": where.office_name},
        "roles": ["buyer", "procuringEntity", "payer"],
    }


def _get_scheme(code: str) -> str:
    """Return a payee's identifier scheme. Our own codes, for payees without a credit code, contain a hyphen."""
    return "CN-PAYEE" if "-" in code else FIRMS


def contractor_reference(told: dict[str, str]) -> Json:
    code = told["credit_code"]
    return {"id": f"{_get_scheme(code)}-{code}", "name": told.get("name") or code}


def contractor_party(told: dict[str, str], *roles: str) -> Json:
    reference = contractor_reference(told)
    identifier = {
        "scheme": _get_scheme(told["credit_code"]),
        "id": told["credit_code"],
        "legalName": reference["name"],
    }
    return {**reference, "identifier": identifier, "roles": list(roles)}


def budget(where: DatasetScope, life: ProjectHistory, role: str) -> tuple[int, list[Json], list[Json]]:
    """Return the total in fen, its sources and the funders; both lists are empty if all is public."""
    total_fen = life.public_fen + life.contributed_fen
    if not life.contributions:
        return total_fen, [], []
    lines = [{"id": "public", "amount": amount(life.public_fen), "sourceParty": office(where)}]
    parties: list[Json] = [office(where) | {"roles": [role]}]
    for contribution in life.contributions.values():
        name = contribution.name or f"第{contribution.number}笔出资约定"  # zh only
        source = {"id": f"{life.code}-P{contribution.number}", "name": name}
        lines.append(
            {"id": str(contribution.number), "amount": amount(contribution.fen), "sourceParty": source}
        )
        parties.append(source | {"roles": [role]})
    return total_fen, lines, parties


def transaction(where: DatasetScope, made: Transaction) -> Json:
    """Return the OCDS transaction for a payment to a contractor. A negative value is a refund or correction."""
    return {
        "id": made.seen.id,
        "source": page(where, made.seen),
        "date": made.at,
        "value": amount(made.fen),
        "payer": office(where),
        "payee": contractor_reference(made.firm),
    }


def page(where: DatasetScope, told: Disclosure) -> str:
    return f"{where.base}/disclosures/{told.log}/{told.index}"


def document(where: DatasetScope, told: Disclosure, kind: str, title: str) -> Json:
    """Return an OCDS document object for a log entry; `kind` is an OCDS document type."""
    return {
        "id": told.id,
        "documentType": kind,
        "title": title,
        "description": told.text,
        "url": page(where, told),
        "datePublished": told.at.isoformat(),
        "format": "text/html",
        "language": "zh",
    }
