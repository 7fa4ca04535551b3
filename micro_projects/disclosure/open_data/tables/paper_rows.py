"""What papers add to the open data tables. Every day here is the real one."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from typing import Any

from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.paper_records import PaperRecord
from micro_projects.disclosure.open_data.tables.project_history import ProjectHistory
from micro_projects.disclosure.open_data.tables.value_formats import instant, midnight, yuan

Row = dict[str, Any]


def list_by_project(data: Dataset, *kinds: str) -> Iterator[tuple[ProjectHistory, PaperRecord]]:
    """Yield the papers of these kinds, or of all, with their projects."""
    for history in data.lives.values():
        for paper in history.papers.list_all() if data.is_mine(history.code) else ():
            if paper.kind in kinds or not kinds:
                yield history, paper


def list_papers(data: Dataset) -> Iterator[Row]:
    for history, paper in list_by_project(data):
        facts, firm = paper.facts, history.papers.find_firm(paper)
        yield {
            "project": history.code,
            "number": facts["number"],
            "kind": paper.kind,
            "happened_on": paper.day,
            "entered_on": facts["entered_on"],
            "amount_cny": yuan(paper.fen or None),
            "withheld_cny": yuan(facts.get("withheld_fen")),
            "contractor_name": firm["name"],
            "contractor_credit_code": firm["credit_code"],
            "document_number": facts.get("document_number"),
            "passed": facts.get("passed"),
            "until_on": facts.get("until_on"),
            "signers": len(facts.get("signed_by", ())),
            "marks": " ".join(paper.marks),
            "withdrawn_at": instant(paper.withdrawn.at) if paper.withdrawn else None,
            "replaces": facts.get("replaces_number"),
            "disclosure": paper.seen.id,
        }


def build_project_columns(history: ProjectHistory) -> Row:
    """Return the columns of a project's row that its papers decide. Nothing is late because nothing was typed."""
    papers, on_screen = history.papers, history.contract
    row: Row = {
        "on_paper": True,
        "overspent_cny": yuan(history.sum_paper_postings("overspend", "grant")),
        "marked_papers": sum(bool(paper.marks) for paper in papers.list_all() if not paper.withdrawn),
    }
    if comparison := papers.find_latest("comparison"):
        row["quotations"] = len(comparison.facts.get("paper_lines", ()))
    if contract := papers.find_latest("contract"):
        firm = papers.find_firm(contract)
        row |= {
            "contractor_name": firm["name"],
            "contractor_credit_code": firm["credit_code"],
            "payee_type": "contractor",
            "contract_number": contract.facts.get("document_number"),
            "retention_percent": yuan(contract.facts.get("retention_share")),
            "signed_on": contract.day,
            "ends_on": contract.facts.get("until_on"),
        }
        if len({paper.facts.get("counterparty") for paper in papers.list_standing("contract")}) > 1:
            row |= {"contractor_name": None, "contractor_credit_code": None}  # the sums are not one firm's
    if contract or on_screen or history.contracted_before_fen:
        signed, varied = history.sum_contracts()
        if all(paper.fen != history.contracted_before_fen for paper in papers.list_standing("contract")):
            signed += history.contracted_before_fen
        row |= {
            "contract_cny": yuan(signed),
            "variations_cny": yuan(varied),
            "contract_now_cny": yuan(signed + varied),
        }
    if history.acceptance is None or "paper_number" in history.acceptance.facts:
        row["days_late"] = None
    if (acceptance := papers.find_latest("acceptance")) and acceptance.facts.get("passed"):
        row |= {"accepted_on": acceptance.day, "in_use_on": acceptance.facts.get("in_use_on", acceptance.day)}
        due_on = papers.find_due_day() or (on_screen and on_screen.ends_on.isoformat())
        if due_on and (delivery := papers.find_latest("delivery")):
            row["days_late"] = max(0, (date.fromisoformat(delivery.day) - date.fromisoformat(due_on)).days)
    if account := papers.find_latest("account"):
        row["settled_on"] = account.day
    if account or history.terminated:
        taken = sum(
            history.sum_paper_postings(act, kind)
            for act in ("settle", "cover")
            for kind in ("pool", "contributed")
        )
        before = sum(
            posting["fen"]
            for entry in history.seen
            if entry.kind == "money.terminate"
            for posting in entry.facts.get("postings", ())
        )
        row["remainder_cny"] = yuan(max(before - taken, 0))
    return row


def list_payments(history: ProjectHistory) -> Iterator[Row]:
    """Yield the rows of `payments`. They have no request number; a withdrawn paper counts as reversed."""
    for paper in history.papers.list_all():
        if not paper.postings:
            continue
        firm, is_refund = history.papers.find_firm(paper), paper.kind == "refund"
        net = 0 if paper.withdrawn else -paper.fen if is_refund else paper.fen
        yield {
            "project": history.code,
            "paper": paper.facts["number"],
            "kind": "retention" if paper.kind == "release" else paper.kind,
            "contractor_name": firm["name"],
            "contractor_credit_code": firm["credit_code"],
            "paid_cny": yuan(0 if is_refund else paper.fen),
            "withheld_cny": yuan(paper.facts.get("withheld_fen", 0)),
            "stands_cny": yuan(max(net, 0)),
            "repaid_cny": yuan(paper.fen if is_refund else None),
            "net_cny": yuan(net),
            "sent_cny": yuan(net),
            "paid_at": midnight(paper.day),
            "reversed_at": instant(paper.withdrawn.at) if paper.withdrawn else None,
            "postings": " ".join(map(str, paper.postings)),
            "disclosure": paper.seen.id,
            "sending": "sent",
            "sent_on": paper.day,
            "payee_type": "reimbursed_staff" if paper.kind == "reimbursement" else "contractor",
            "finding": paper.facts.get("finding"),
        }


def list_quotations(data: Dataset) -> Iterator[Row]:
    for history, paper in list_by_project(data, "comparison"):
        for line in () if paper.withdrawn else paper.facts.get("paper_lines", ()):
            yield {
                "project": history.code,
                "method": "paper_quotations",
                "contractor_name": line.get("name"),
                "amount_cny": yuan(line["fen"]),
                "opened_at": midnight(paper.day),
                "chosen": line.get("name") == paper.facts.get("counterparty"),
            }
