"""Rows of the open data tables for projects, milestones, payments, quotations, variations and evaluations."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from datetime import date
from typing import Any

from micro_projects.disclosure.open_data.tables import old_advances, paper_rows
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.history_records import Contract, Milestone
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.value_formats import instant, local_day, yuan
from micro_projects.disclosure.open_data.tables.versions import Version

Row = dict[str, Any]


def _list_funded_histories(data: Dataset) -> list[ProjectHistory]:
    return [
        history
        for history in data.lives.values()
        if data.is_mine(history.code) and history.approved is not None
    ]


def projects(data: Dataset) -> Iterator[Row]:
    for history in _list_funded_histories(data):
        yield (
            _build_general_columns(history)
            | _build_contract_columns(data, history)
            | _build_completion_columns(data, history)
            | (paper_rows.build_project_columns(history) if history.on_paper else {"on_paper": False})
        )


def _build_general_columns(history: ProjectHistory) -> Row:
    assert history.approved is not None
    # Money that came back is no longer part of what was released.
    released = max(history.paid_fen, 0)
    unsent = min(history.sum_payments("unsent"), released)
    unrecorded = min(history.sum_payments("unrecorded") + history.paid_before_fen, released - unsent)
    owed, written_off = old_advances.split_debts(history)
    return {
        "code": history.code,
        "title": history.title,
        "kind": history.kind,
        "location": history.location,
        "stage": history.stage,
        "approved_cny": yuan(history.approved_fen),
        "contributed_cny": yuan(history.contributed_fen),
        "quotations": len(history.invitations[-1].quotations)
        if history.invitations and history.invitations[-1].opened
        else None,
        "progress_percent": history.percent,
        "overdue_steps": history.overdue,
        "paid_cny": yuan(history.paid_fen),
        "sent_cny": yuan(max(history.paid_fen - unsent - unrecorded, 0)),
        "unsent_cny": yuan(unsent),
        "sending_unrecorded_cny": yuan(unrecorded),
        "recovered_cny": yuan(history.sum_recovered()),
        "owed_cny": yuan(owed),
        "written_off_cny": yuan(written_off),
        "retention_held_cny": yuan(history.retention_fen),
        "first_disclosed_at": instant(history.approved.at),
        "updated_at": instant(history.seen[-1].at),
    }


def _build_contract_columns(data: Dataset, history: ProjectHistory) -> Row:
    contract = history.contract
    if contract is None:
        return {}
    facts = contract.seen.facts
    delays = [days_late(data, history, contract, milestone) for milestone in contract.milestones]
    return {
        "contractor_name": contract.firm["name"],
        "contractor_credit_code": contract.firm["credit_code"],
        "payee_type": _get_payee_type(contract),
        "contract_number": facts["number"],
        "contract_cny": yuan(facts["amount"]),
        "variations_cny": yuan(contract.fen - facts["amount"]),
        "contract_now_cny": yuan(contract.fen),
        "advance_cny": yuan(facts["advance"]),
        "retention_percent": yuan(facts.get("retention_share")),  # basis points to per cent
        "signed_on": facts["signed_on"],
        "starts_on": facts["starts_on"],
        "ends_on": facts["ends_on"],
        "extension_days": contract.days,
        "milestones": len(contract.milestones),
        "milestones_late": sum(days is not None and days > 0 for days in delays),
    }


def _build_completion_columns(data: Dataset, history: ProjectHistory) -> Row:
    row: Row = {"days_late": project_days_late(data, history)}
    if (acceptance := history.acceptance) is not None:
        row |= {
            "in_use_on": acceptance.facts.get("in_use_on"),
            "accepted_at": instant(acceptance.at),
            "maintainer": acceptance.facts.get("maintainer"),
        }
    if (settlement := history.settlement) is not None:
        row |= {"penalty_cny": yuan(settlement.facts.get("penalty")), "settled_at": instant(settlement.at)}
    if (final_entry := history.settlement or history.terminated) is not None:
        row["remainder_cny"] = yuan(final_entry.facts.get("remainder"))
    return row


def project_days_late(data: Dataset, life: ProjectHistory) -> int | None:
    """Return how many days late a project is: from its contract's extended end to acceptance, or to the newest log
    entry; at least 0.

    Return None if there is no contract, or it was terminated or its contractor replaced.
    """
    if life.contract is None or life.terminated is not None:
        return None
    if (
        data.version >= Version.V0_2 and life.running is None and life.settlement is None
    ):  # the contractor was replaced
        return None
    if life.acceptance and "days_late" in life.acceptance.facts:  # counted to the delivery
        return int(life.acceptance.facts["days_late"])
    done_on = local_day(life.acceptance.at) if life.acceptance else data.as_of
    submissions = [milestone.submitted for milestone in life.contract.milestones]
    if submissions and all(submissions):
        done_on = max(local_day(entry.at) for entry in submissions if entry)
    return max(0, (done_on - life.contract.ends_on).days)


def days_late(data: Dataset, life: ProjectHistory, contract: Contract, milestone: Milestone) -> int | None:
    """Return the days from a milestone's adjusted due date to its verification or the dataset's date; at least 0.

    Return None if the contract ended or the work was accepted without it being verified.
    """
    if milestone.verified and "days_late" in milestone.verified.facts:  # counted to the delivery
        return int(milestone.verified.facts["days_late"])
    if milestone.verified is not None:
        done_on = local_day(milestone.verified.at)
    elif contract.ended is not None or life.acceptance is not None or life.on_paper:
        return None
    elif milestone.submitted:
        return int(milestone.submitted.facts["days_late"])
    else:
        done_on = data.as_of
    return max(0, (done_on - date.fromisoformat(milestone.plan["due_on"])).days - milestone.moved)


def milestones(data: Dataset) -> Iterator[Row]:
    """Yield one table row per milestone of every contract, including ended ones."""
    for history in _list_funded_histories(data):
        for contract in history.contracts:
            for milestone in contract.milestones:
                yield {
                    "project": history.code,
                    "contract": contract.seen.facts["number"],
                    "number": milestone.number,
                    "title": milestone.plan["title"],
                    "evidence": milestone.plan["evidence"],
                    "weight_percent": milestone.plan["weight"],
                    "amount_cny": yuan(milestone.plan["amount"]),
                    "due_on": milestone.plan["due_on"],
                    "verified_at": instant(milestone.verified.at) if milestone.verified else None,
                    "times_returned": milestone.returned,
                    "days_late": days_late(data, history, contract, milestone),
                }


def payments(data: Dataset) -> Iterator[Row]:
    """Yield one table row per payment in order, followed by the project's repayments."""
    for history in _list_funded_histories(data):
        for payment in history.payments:
            facts = payment.seen.facts
            contract = payment.contract
            invoice = facts.get("invoice") or {}
            other_payee = (
                "other_payer" if "advanced_by" in facts else facts.get("paid_to_seller") and "seller"
            )
            standing = yuan(0 if payment.reversed else payment.paid) if "postings" in facts else None
            yield {
                "project": history.code,
                "number": facts.get("number"),
                "kind": payment.kind,
                "contract": contract.seen.facts["number"] if contract else None,
                "contractor_name": None if other_payee else payment.firm.get("name"),
                "contractor_credit_code": payment.firm.get("credit_code"),
                "paid_cny": yuan(payment.paid if "postings" in facts else None),
                "withheld_cny": yuan(payment.withheld if "postings" in facts else None),
                "stands_cny": standing,
                "net_cny": standing,
                "paid_at": instant(payment.seen.at),
                "reversed_at": instant(payment.reversed.at) if payment.reversed else None,
                "postings": " ".join(str(posting["number"]) for posting in facts.get("postings", ())),
                "invoice_issuer": invoice.get("issuer"),
                "invoice_number": invoice.get("number"),
                "verified_by": facts.get("verified_by"),
                "released_by": facts.get("released_by"),
                "disclosure": payment.seen.id,
                "sending": payment.sending,
                "sent_cny": yuan(
                    0 if payment.reversed else {"sent": payment.paid, "unsent": 0}.get(payment.sending)
                ),
                "sent_on": payment.sending_facts.get("sent_on"),
                "sent_via": payment.sending_facts.get("sent_via"),
                "payee_type": other_payee or _get_payee_type(contract),
            }
        if data.version >= Version.V1_2:
            yield from _build_repayment_rows(history)
        yield from paper_rows.list_payments(history)


def _build_repayment_rows(history: ProjectHistory) -> Iterator[Row]:
    """Yield recoveries and repaid advances. They leave `stands_cny` alone, as its readers subtract them."""
    for transaction, reversal in history.list_repayments():
        entry = transaction.seen
        contract = transaction.contract
        standing = yuan(0 if reversal else transaction.fen)
        yield {
            "project": history.code,
            "kind": "recovery" if "finding" in entry.facts else "repaid_advance",
            "contract": contract.seen.facts["number"] if contract else None,
            "contractor_name": transaction.firm.get("name"),
            "contractor_credit_code": transaction.firm.get("credit_code"),
            "paid_cny": yuan(0),
            "withheld_cny": yuan(0),
            "stands_cny": yuan(0),
            "repaid_cny": yuan(-transaction.fen),
            "net_cny": standing,
            "sent_cny": standing,
            "paid_at": instant(entry.at),
            "reversed_at": instant(reversal.at) if reversal else None,
            "postings": " ".join(str(posting["number"]) for posting in entry.facts["postings"]),
            "disclosure": entry.id,
            "payee_type": _get_payee_type(contract),
            "finding": entry.facts.get("finding"),
        }


def _get_payee_type(contract: Contract | None) -> str | None:
    """Tell a reimbursed worker from a contractor: only a small purchase's contract has a method."""
    if contract is None:
        return None
    return "reimbursed_staff" if "method" in contract.seen.facts else "contractor"


def contractors(data: Dataset) -> Iterator[Row]:
    """Yield one row of totals per contractor and payment year, sorted by name. Credit codes identify contractors."""
    names: dict[str, str] = {}
    paid: Counter[tuple[str, int]] = Counter()
    projects: defaultdict[tuple[str, int], set[str]] = defaultdict(set)
    transactions = [
        (transaction, history.code)
        for history in _list_funded_histories(data)
        for transaction in history.transactions
    ]
    for transaction, project in sorted(transactions, key=lambda pair: pair[0].seen.at):
        code = transaction.firm["credit_code"]
        key = code, local_day(transaction.at).year
        names[code] = transaction.firm.get("name") or names.get(code, "")
        paid[key] += transaction.fen
        projects[key].add(project)
    for code, year in sorted(paid, key=lambda key: (names[key[0]], *key)):
        yield {
            "contractor_credit_code": code,
            "contractor_name": names[code],
            "paid_in": year,
            "projects": len(projects[code, year]),
            "paid_cny": yuan(paid[code, year]),
        }


def quotations(data: Dataset) -> Iterator[Row]:
    for history in _list_funded_histories(data):
        for invitation in history.invitations:
            awards = [
                award
                for award in history.awards
                if award.invitation == invitation.number or data.version == Version.V0_1
            ]
            standing_codes = {award.firm["credit_code"] for award in awards if award.cancelled is None}
            winner_codes = {award.firm["credit_code"] for award in awards}
            for quotation in invitation.quotations:
                assert invitation.opened is not None
                yield {
                    "project": history.code,
                    "invitation": invitation.number,
                    "method": invitation.seen.facts.get("method"),
                    "contractor_credit_code": quotation["contractor"],
                    "contractor_name": quotation.get("name"),
                    "amount_cny": yuan(quotation["fen"]),
                    "days": quotation.get("days"),
                    "opened_at": instant(invitation.opened.at),
                    "chosen": quotation["contractor"] in winner_codes,
                    "award_cancelled": quotation["contractor"] in winner_codes - standing_codes,
                }
    yield from paper_rows.list_quotations(data)


def variations(data: Dataset) -> Iterator[Row]:
    for history in _list_funded_histories(data):
        for variation in history.variations:
            facts = variation.seen.facts
            yield {
                "project": history.code,
                "number": variation.number,
                "amount_cny": yuan(facts["fen"]),
                "days": facts["days"],
                "scope": facts["scope"],
                "council": facts["council"],
                "proposed_at": instant(variation.seen.at),
                "state": variation.state,
                "effective_at": instant(variation.effective.at) if variation.effective else None,
            }


def evaluations(data: Dataset) -> Iterator[Row]:
    for history in _list_funded_histories(data):
        for entry in history.evaluations:
            yield {
                "project": history.code,
                "number": entry.facts.get("number"),
                "closed_at": instant(entry.at),
                "asked": entry.facts.get("asked"),
                "answers": entry.facts.get("answers"),
                "solved": entry.facts.get("yes"),
                "marks": entry.facts.get("marks"),
                "open_findings": entry.facts.get("open_findings"),
                "good": entry.facts.get("good"),
                "everybody_asked": entry.facts.get("everybody_asked"),
                "staff_answers": entry.facts.get("staff_answers"),
                "staff_solved": entry.facts.get("staff_yes"),
            }


def ledger(data: Dataset) -> Iterator[Row]:
    """Yield one table row per ledger entry, ignoring the monthly statements that repeat them."""
    seen_numbers = set()
    for entry in data.told:
        if (
            not entry.kind.startswith("money.")
            or entry.kind == "money.month"
            or not data.is_mine(entry.about)
        ):
            continue
        for posting in entry.facts.get("postings", ()):
            if posting["number"] in seen_numbers:
                continue
            seen_numbers.add(posting["number"])
            yield {
                "number": posting["number"],
                "at": instant(entry.at),
                "act": posting["act"],
                "from_account": posting["from"],
                "to_account": posting["to"],
                "amount_cny": yuan(posting["fen"]),
                "about_kind": entry.about_kind,
                "about": entry.about,
                "disclosure": entry.id,
                "happened_on": entry.facts.get("happened_on") or local_day(entry.at).isoformat(),
            }
