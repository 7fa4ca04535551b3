"""OCDS releases, one per log entry that changes a procurement. See `contract_releases` for the contract stage."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from micro_projects.disclosure.open_data.ocds import building_blocks, contract_releases, paper_releases
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.history_records import follows_replacement
from micro_projects.disclosure.open_data.tables.input_types import DatasetScope, Disclosure
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.value_formats import amount, instant
from micro_projects.disclosure.open_data.tables.versions import Version

Maker = contract_releases.Maker
Json = dict[str, Any]


def of_project(data: Dataset, code: str) -> list[Json]:
    """Return a project's OCDS releases in log order, cached on `data`. Each contains only its entry's information."""
    if code not in data.releases:
        data.releases[code] = _build_project_releases(data, code)
    return data.releases[code]


def _build_project_releases(data: Dataset, code: str) -> list[Json]:
    """Replay a project's log entries and return the OCDS (open contracting) releases that they produce."""
    history = data.born(code)
    releases = []
    roles: dict[str, list[str]] = {}
    for entry in data.lives[code].seen:
        history.take(entry)
        builder = None if follows_replacement(entry) else MAKERS.get(entry.kind)
        release = builder(data.where, history, entry) if builder and history.approved is not None else None
        if release is not None:
            releases.append(_build_common_fields(data.where, entry) | release)
            _carry_over_party_roles(releases[-1]["parties"], roles)
    return releases


def _carry_over_party_roles(parties: list[Json], earlier_roles: dict[str, list[str]]) -> None:
    """Add each party's earlier roles from `earlier_roles`, because OCDS merging replaces the list of roles."""
    for party in parties:
        party["roles"] = earlier_roles[party["id"]] = list(
            dict.fromkeys([*earlier_roles.get(party["id"], []), *party["roles"]])
        )


def _build_common_fields(scope: DatasetScope, entry: Disclosure) -> Json:
    """Return the fields common to all OCDS releases (ids, date, buyer, parties) for the log entry `entry`."""
    return {
        "ocid": building_blocks.ocid(entry.about, scope.ocds_prefix),
        "id": building_blocks.release_id(entry, scope.ocds_prefix),
        "date": instant(entry.at),
        "tag": [],
        "initiationType": "tender",
        "language": "zh",
        "buyer": building_blocks.office(scope),
        "parties": [building_blocks.office_party(scope)],
    }


def _list_parties(scope: DatasetScope, *other_parties: Json) -> list[Json]:
    """Return an OCDS release's list of parties: the sub-district office followed by `firms`."""
    return [building_blocks.office_party(scope), *other_parties]


def _build_planning_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    if history.approved_fen is None:
        return None
    total_fen, lines, funders = building_blocks.budget(scope, history, "funder")
    budget = {
        "id": f"{scope.place}-{scope.year}",
        "amount": amount(total_fen),
        "project": history.title,
        "projectID": building_blocks.project_id(history.code, scope.oc4ids_prefix),
        "uri": f"{scope.base}/projects/{history.code}",
    }
    return {
        "tag": ["planning" if entry.kind == "money.commit" else "planningUpdate"],
        "planning": {"budget": budget | ({"budgetBreakdown": lines} if lines else {})},
        "parties": _list_parties(scope, *funders[1:]),
    }


def _build_import_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """Return the first release of an imported project: its budget and any contract that it already had."""
    release = _build_planning_release(scope, history, entry)
    if release is None:
        return None
    release["planning"]["rationale"] = entry.text
    contract_release = contract_releases.MAKERS["money.contract"](scope, history, entry)
    if contract_release is None:
        return release | {"tag": ["planning"]}
    # OCDS requires every contract to refer to an award.
    award = {"id": building_blocks.award_id(history, 0), "status": "active", "description": entry.text}
    return release | contract_release | {"tag": ["planning", "award", "contract"], "awards": [award]}


def _build_tender_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    invitation = history.invitations[-1]
    facts = entry.facts
    if "opens_at" not in facts:
        return None
    single = facts.get("method") == "single"
    tender = {
        "id": building_blocks.tender_id(history),
        "title": history.title,
        "description": facts.get("text", ""),
        "status": "active",
        "procuringEntity": building_blocks.office(scope),
        "procurementMethod": invitation.ocds_method,
        "procurementMethodDetails": "单一报价" if single else "公开邀请报价",  # zh only
        "mainProcurementCategory": building_blocks.CATEGORIES.get(history.kind),
        "value": amount(history.public_fen + history.contributed_fen)
        if history.approved_fen is not None
        else None,
        "tenderPeriod": {"startDate": instant(entry.at), "endDate": instant(facts["opens_at"])},
        "documents": [
            building_blocks.document(
                scope, entry, "tenderNotice", _format_invitation_title(history.code, invitation.number)
            )
        ],
    }
    return {
        "tag": ["tender" if invitation.number == 1 else "tenderAmendment"],
        "tender": _drop_empty_values(tender),
    }


def _drop_empty_values(value: Json) -> Json:
    return {name: item for name, item in value.items() if item not in (None, "")}


def _build_bids_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json:
    quotations = history.invitations[-1].quotations if history.invitations else []
    bidders = [_get_bidder(quotation) for quotation in quotations]
    bids = [
        {
            "id": f"{building_blocks.tender_id(history)}{history.invitations[-1].number}-{quotation['contractor']}",
            "status": "valid",
            "date": instant(entry.at),
            "tenderers": [building_blocks.contractor_reference(_get_bidder(quotation))],
            "value": amount(quotation["fen"]),
        }
        for quotation in quotations
    ]
    tender = {
        "id": building_blocks.tender_id(history),
        "status": "complete" if quotations else "unsuccessful",
        # every invitation amends the same tender, so tenderers accumulate
        "numberOfTenderers": len(
            {
                quotation["contractor"]
                for invitation in history.invitations
                for quotation in invitation.quotations
            }
        ),
        "tenderers": [building_blocks.contractor_reference(bidder) for bidder in bidders],
    }
    return {
        "tag": ["tenderUpdate"],
        "tender": tender,
        "bids": {"details": bids},
        "parties": _list_parties(
            scope, *(building_blocks.contractor_party(bidder, "tenderer") for bidder in bidders)
        ),
    }


def _build_external_tender_release(
    scope: DatasetScope, history: ProjectHistory, entry: Disclosure
) -> Json | None:
    invitation = history.invitations[-1]
    if not invitation.quotations:
        return None
    release = _build_bids_release(scope, history, entry)
    details = {
        "title": history.title,
        "procuringEntity": building_blocks.office(scope),
        "procurementMethod": invitation.ocds_method,
        "procurementMethodDetails": entry.text,
        "mainProcurementCategory": building_blocks.CATEGORIES.get(history.kind),
    }
    release["tender"] |= _drop_empty_values(details)
    return release | {"tag": ["tender" if invitation.number == 1 else "tenderAmendment"]}


def _get_bidder(quotation: Json) -> dict[str, str]:
    return {"credit_code": quotation["contractor"], "name": quotation.get("name", "")}


def _build_tender_cancellation(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json:
    """Return the OCDS release that cancels a project's tender. A new invitation to quote reactivates it."""
    return {
        "tag": ["tenderCancellation"],
        "tender": {"id": building_blocks.tender_id(history), "status": "cancelled"},
    }


def _build_variation_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """Return the OCDS release for a project variation, or None if it changes nothing in OCDS.

    It amends a running contract. Without one, extra money amends the budget and a scope change cancels the tender.
    """
    if history.running is not None:
        return contract_releases.amendment(scope, history, entry)
    release = _build_planning_release(scope, history, entry) if entry.facts.get("fen") else None
    cancellation = (
        _build_tender_cancellation(scope, history, entry)
        if entry.facts.get("scope") and history.invitations
        else None
    )
    return _combine_releases(release, cancellation)


def _combine_releases(first: Json | None, second: Json | None) -> Json | None:
    """Combine two partial OCDS releases and their tags. If one is None, return the other."""
    if first is None or second is None:
        return first or second
    return first | second | {"tag": first["tag"] + second["tag"]}


def _build_award_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """Return the OCDS release for a new or corrected award notice, or None if the log entry `entry` made no award."""
    current_award = history.award
    if current_award is None or current_award.seen is not entry:
        return None
    award = {
        "id": building_blocks.award_id(history, current_award.number),
        "title": history.title,
        "description": entry.facts.get("reason", ""),
        "status": "pending",
        "date": instant(entry.at),
        "value": amount(current_award.fen),
        "suppliers": [building_blocks.contractor_reference(current_award.firm)],
        "documents": [building_blocks.document(scope, entry, "awardNotice", entry.facts["notice"])],
    }
    is_new = not current_award.corrected
    if history.version == Version.V0_1:
        is_new = current_award.number > 1 or sum(earlier.kind == "notice.E1" for earlier in history.seen) == 1
    return {
        "tag": ["award" if is_new else "awardUpdate"],
        "awards": [_drop_empty_values(award)],
        "parties": _list_parties(
            scope, building_blocks.contractor_party(current_award.firm, "tenderer", "supplier")
        ),
    }


def _build_award_activation(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """Return the OCDS release that activates an award when its notice is released, or None for other notices."""
    award = history.award
    is_award_notice = award is not None and entry.facts.get("notice") == award.seen.facts.get("notice", "")
    if award is None or not is_award_notice:
        return None
    return {
        "tag": ["awardUpdate"],
        "awards": [{"id": building_blocks.award_id(history, award.number), "status": "active"}],
    }


def _build_award_cancellation(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    cancelled = next((candidate for candidate in history.awards if candidate.cancelled is entry), None)
    if cancelled is None:
        return None
    award = {"id": building_blocks.award_id(history, cancelled.number), "status": "cancelled"}
    release = {"tag": ["awardCancellation"], "awards": [award]}
    return _combine_releases(
        release,
        _build_tender_cancellation(scope, history, entry)
        if entry.facts.get("outcome") == "procedure"
        else None,
    )


def _build_termination_release(
    scope: DatasetScope, history: ProjectHistory, entry: Disclosure
) -> Json | None:
    """Termination ends the running contract, or else cancels the award and tender."""
    ended = contract_releases.ended(scope, history, entry)
    return ended or _combine_releases(
        _build_award_cancellation(scope, history, entry), _build_tender_cancellation(scope, history, entry)
    )


def _build_reversal_release(scope: DatasetScope, history: ProjectHistory, entry: Disclosure) -> Json | None:
    """A reversed contribution is a budget update, anything else a transaction; None if neither."""
    if any(posting["from"] == "committed" for posting in entry.facts.get("postings", ())):
        return _build_planning_release(scope, history, entry)
    return contract_releases.MAKERS["money.reclaim"](scope, history, entry)


MAKERS: dict[str, Maker] = {
    **contract_releases.MAKERS,
    "project.paper": paper_releases.build_release,
    "project.paper_withdrawn": paper_releases.build_release,
    "money.paper": paper_releases.build_transaction,
    "money.commit": _build_planning_release,
    "money.opening": _build_import_release,
    "money.contribute": _build_planning_release,
    "money.strike": _build_reversal_release,
    "money.supplement": _build_variation_release,
    "project.variation": _build_variation_release,
    "project.quotations_void": _build_tender_cancellation,
    "money.terminate": _build_termination_release,
    "project.terminated": _build_termination_release,
    "project.invite": _build_tender_release,
    "project.opened": _build_bids_release,
    "project.awarded_elsewhere": _build_external_tender_release,
    "notice.E1": _build_award_release,
    "notice.released": _build_award_activation,
    "project.award_cancelled": _build_award_cancellation,
}


def iter_by_project(data: Dataset) -> Iterator[tuple[str, list[Json]]]:
    """Yield (ocid, releases) for each project in the dataset that has OCDS releases."""
    for code in data.lives:
        if data.is_mine(code) and (releases := of_project(data, code)):
            yield building_blocks.ocid(code, data.where.ocds_prefix), releases


def _format_invitation_title(code: str, number: int) -> str:
    return f"{code} 第{number}次报价邀请"  # zh only
