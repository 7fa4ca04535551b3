"""What a form says: its draft's values, and what the project and its other papers already say."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import date, timedelta
from typing import Any

from micro_projects.community.files import queries as file_queries
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.groups.money import KINDS as CATEGORIES
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.rules import KINDS, add_up, sort_facts
from micro_projects.execution.money.funds.pledges.queries import sum_available
from micro_projects.execution.money.funds.queries import total
from micro_projects.execution.papers import deals
from micro_projects.execution.papers.forms import list_typed_lines
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing import queries, rules
from micro_projects.execution.papers.printing.filling import Picture
from micro_projects.execution.papers.printing.placeholders import PHOTO_MM, spell
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.project import photo_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.web import context, formatting, site_identity

MOST_PHOTOS = 4
_MOVES = {"payment": "付款", "reimbursement": "报销", "release": "退还质保金", "refund": "退款"}  # zh only
_PURPOSES = {"payment": "支付本项目款项。", "reimbursement": "垫付本项目费用，凭票报销。"}  # zh only
_NOTICES = {"D1": "提议公开", "D2": "商议公开", "D3": "决议公开"}  # zh only


class Register:
    """A project's facts as if all its papers were confirmed, since several forms are often signed at one sitting."""

    def __init__(self, project: Project, without: Paper | None = None) -> None:
        rows = [row for row in list_papers(Paper.project_id == project.id) if row is not without]
        rows = [row for row in rows if row.entered_at or not row.corrects_id]
        withdrawn = {row.withdraws_id for row in rows} - {None}
        self.papers = [row for row in rows if not row.withdraws_id and row.id not in withdrawn]
        pending = [row for row in self.papers if not row.confirmed_at]
        self.entered = deals.list_expected(
            project.id, [row for row in rows if row.entered_at and not row.confirmed_at]
        )
        self.drafts = [row for row in pending if not row.entered_at and KINDS[row.kind].pays]
        """Requests that were printed, but are not known to have been paid."""
        self.project, self.standing = project, add_up(self.entered)
        self.has_contract = bool(self.standing.contracts or self.find_latest("contract", "amount"))
        self.is_activity = project.kind == "service" and not self.has_contract
        self.is_being_accepted = any(row.kind == "acceptance" and not row.entered_at for row in pending)
        prices = (self.find_latest(kind, "amount") for kind in ("contract", "comparison"))
        self.price = self.standing.contracted or next(filter(None, prices), ZERO)

    def find_maintainer(self) -> str:
        """Return who was last named for the upkeep, at an acceptance or else at screening."""
        named, proposal_id = self.find_latest("acceptance", "maintainer"), self.project.proposal_id
        return named or (condition_queries.maintainer(proposal_id) if proposal_id else "")

    def load_known(self, kind: str) -> dict[str, Any]:
        """Return the `rules.PARTICULARS` that the site knows, and so does not ask for."""
        project = self.project
        known = {
            "delivered_on": self.standing.delivered_on,
            "delivered": self.find_latest("delivery", "text"),
        }
        if kind == "application":
            known["phone"] = place_queries.by_id(project.place_id).phone
            for version in proposal_queries.versions(list(filter(None, [project.proposal_id]))).values():
                known["beneficiaries"] = redact_version(version).beneficiaries
        elif project.kind == "service":
            held_at, known["attendance"] = queries.sum_activities(project.id, context.now())
            known["delivered_on"] = known["delivered_on"] or held_at
        return {name: value for name, value in known.items() if value}

    def find_latest(self, kind: str, column: str) -> Any:
        values = [getattr(paper, column) for paper in self.papers if paper.kind == kind]
        return next(filter(None, reversed(values)), None)

    def propose_values(self, kind: str) -> dict[str, Any]:
        """Return what a new form of this kind starts with."""
        standing = self.standing
        if kind == "account":
            only_request = self.drafts[0].amount if len(self.drafts) == 1 else ZERO
            return {
                "amount": standing.cost or self.price or only_request,
                "penalty": standing.sum("penalty") or None,
            }
        if kind == "release":
            held = [balance.retained for balance in standing.payees if balance.retained]
            return {"amount": held[0] if len(held) == 1 else None, "text": _MOVES[kind]}
        if kind == "acceptance":
            return {} if self.is_activity else {"maintainer": self.find_maintainer()}
        return self._propose_payment() if kind == "payment" else {}

    def _propose_payment(self) -> dict[str, Any]:
        """Propose the rest of the only unpaid contract once the work is done, or else the chosen quotation."""
        standing = self.standing
        if not standing.contracts:
            party = standing.party or self.find_latest("comparison", "party")
            price = self.price if standing.final is None else standing.final
            return {"party": party, "amount": price - standing.spent if price > standing.spent else None}
        unpaid = [balance for balance in standing.contracts if balance.owed]
        if len(unpaid) != 1:
            return {}
        is_due = standing.done_on or standing.account or self.is_being_accepted
        sums = rules.propose_payment(unpaid[0]) if is_due else None
        values: dict[str, Any] = {"party": unpaid[0].payees[-1], "deal": unpaid[0].deal}
        return values | ({"amount": sums[0], "withheld": sums[1] or None} if sums else {})


def gather(register: Register, paper: Paper) -> dict[str, Any]:
    """Return a value for each key of `placeholders.toml`."""
    project, standing = register.project, register.standing
    supplement = total(project.id, "supplement")
    is_account, is_paying = paper.kind == "account", paper.kind in rules.REPEATED
    final = paper.amount if is_account else standing.final
    receipts = paper.lines if is_paying else []
    described = _describe_project(project) | _describe_work(register, standing, paper)
    typed = queries.load_particulars(project, paper) | register.load_known(paper.kind)
    return {
        **described,
        **{
            name: described.get(name) or typed.get(name)
            for names in rules.PARTICULARS.values()
            for name in names
        },
        "party": paper.party,
        "payer": paper.payer,
        "number": paper.document_number,
        "text": paper.text or _explain(paper),
        "amount": paper.amount if paper.amount or is_account else None,
        "withheld": paper.withheld,
        "penalty": paper.penalty,
        "supplement": supplement,
        "contracted": register.price or None,
        "changes": standing.changes if register.price or standing.changes else None,
        "paid": standing.paid,
        "paid_after": standing.paid + paper.amount if is_paying else standing.paid,
        "retention": standing.retention,
        "owed": None if final is None else final - standing.spent,
        "remainder": None if final is None else sum_available(project.id, project.approved) - final,
        "receipt_count": len(receipts) or None,
        "receipt_total": Money.sum(line.share or line.amount for line in receipts) or None,
        "receipts": [
            (
                " ".join(filter(None, (line.name, line.item))),
                n,
                line.day and line.day.isoformat(),
                line.invoice_number,
                line.share or line.amount,
                line.amount,
            )
            for n, line in enumerate(receipts, 1)
        ],
        "quotations": list(_list_quotations([*register.papers, paper])),
        "payments": list(_list_payments(register.entered)),
        "photos": list(_load_photos(project, paper)) if paper.kind == "acceptance" else [],
    }


def _explain(paper: Paper) -> str:
    """Return the reason that goes without saying, since an office sends back a form without one."""
    others = [line.amount for line in list_typed_lines(paper)]
    if paper.kind == "comparison" and others and paper.amount < min(others):
        return f"共{len(others) + 1}家报价，该单位报价最低。"  # zh only
    return _PURPOSES.get(paper.kind, "")


def _describe_project(project: Project) -> dict[str, Any]:
    place = place_queries.by_id(project.place_id)
    described = dict.fromkeys(("author", "beneficiaries", "problem", "wish", "outline", "procedure"), "")
    for version in proposal_queries.versions(list(filter(None, [project.proposal_id]))).values():
        assert project.author_id is not None
        text, ending = redact_version(version), f"……（全文见提案{project.code}）"  # zh only
        described = {
            "author": people_queries.names([project.author_id])[project.author_id],
            "beneficiaries": text.beneficiaries,
            "problem": rules.shorten(text.problem, ending),
            "wish": rules.shorten(text.wish, ending),
            "outline": rules.shorten(text.wish, ending, 3),
            "procedure": "\n".join(line for _at, line in sorted(_list_steps(version.proposal_id))),
        }
    assert project.subject.cycle_id is not None
    return described | {
        "programme": site_identity.rename("民生微实事"),  # zh only
        "title": project.title,
        "code": project.code,
        "year": cycle_queries.by_id(project.subject.cycle_id).year,
        "community": place.name,
        "subdistrict": place.parent_id and place_queries.by_id(place.parent_id).name,
        "phone": place.phone,
        "category": f"{CATEGORIES[project.kind]}类",  # zh only
        "location": project.location,
        "approved_on": None if project.is_imported else project.born_at,
        "estimate": project.procedure_amount,
        "approved": project.approved,
    }


def _list_steps(proposal_id: int) -> Iterator[tuple[date, str]]:
    def day(at: date) -> str:
        return formatting.day(at, lang="zh", weekday=False)

    for at, purpose, motion in queries.list_votes(proposal_id):
        step = "决议" if purpose == "proposal.resolve" else "商议"  # zh only
        votes = f"赞成{motion.ayes}票，反对{motion.noes}票，弃权{motion.abstentions}票"  # zh only
        yield at, f"{day(at)}议事会{step}通过：{votes}。"  # zh only
    for at, ends_at, count in queries.list_polls(proposal_id):
        yield at, f"{day(at)}至{day(ends_at - timedelta(seconds=1))}居民表决，得{count}票，入选。"  # zh only
    for kind, notice in queries.load_notices(proposal_id).items():
        until = f"至{day(notice.ends_at - timedelta(seconds=1))}" if notice.ends_at else ""  # zh only
        yield notice.posted_at, f"{day(notice.posted_at)}{until}{_NOTICES.get(kind, '公示')}。"  # zh only


def _describe_work(register: Register, standing: Standing, paper: Paper) -> dict[str, Any]:
    supplier = "、".join(standing.parties) or register.find_latest("comparison", "party")  # zh only
    pending = "见验收单" if register.is_being_accepted else ""  # zh only
    outcome = "已验收合格" if standing.accepted_on else "已完成" if standing.done_on else pending  # zh only
    return {
        "supplier": supplier or ("社区自办" if register.is_activity else ""),  # zh only
        "contract_number": register.find_latest("contract", "document_number"),
        "signed_on": standing.days.get("contract"),
        "due_on": standing.due_on,
        "accepted_on": None if paper.kind == "acceptance" else standing.accepted_on or pending,
        "warranty": f"{standing.warranty_months}个月" if standing.warranty_months else "",  # zh only
        "maintainer": paper.maintainer or register.find_maintainer(),
        "outcome": "已停止，未完成" if paper.kind == "account" and paper.is_partial else outcome,  # zh only
    }


def _list_quotations(papers: Sequence[Paper]) -> Iterator[tuple[object, ...]]:
    for paper in [paper for paper in papers if paper.kind == "comparison"][-1:]:
        for number, line in enumerate(sorted(paper.lines, key=lambda line: line.amount), 1):
            has_won = (line.name, line.amount) == (paper.party, paper.amount)
            yield line.name, number, line.amount, spell(line.amount), "中选" if has_won else ""  # zh only


def _list_payments(entered: Sequence[ProjectFact]) -> Iterator[tuple[object, ...]]:
    for number, fact in enumerate((fact for fact in sort_facts(entered) if fact.kind in _MOVES), 1):
        yield (
            fact.party,
            number,
            fact.day.isoformat(),
            _MOVES[fact.kind],
            -fact.amount if fact.kind == "refund" else fact.amount,
        )


def _load_photos(project: Project, paper: Paper) -> Iterator[tuple[Picture, str]]:
    """Yield the photographs that were uploaded for this form, after the project's own where there is room."""
    before, after, latest = photo_queries.load_photos([project.id])[project.id]
    scanned = File.id.in_([scan.file_id for scan in paper.scans])
    uploaded = file_queries.list_unrestricted(scanned & (File.alt == KINDS[paper.kind].enclosure))
    photos = [(before, "实施前"), (latest, "实施中"), (after, "完成后")]  # zh only
    photos += [(file, file.alt) for file in uploaded[:MOST_PHOTOS]]
    for file, caption in [(file, caption) for file, caption in photos if file][-MOST_PHOTOS:]:
        with suppress(FileNotFoundError):  # `doctor` reports a lost file
            yield Picture(storage.read(file.token, str(WIDTHS[1])), *PHOTO_MM), caption
