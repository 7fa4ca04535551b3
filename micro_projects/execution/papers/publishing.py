"""What the public log and the signers are told about confirmed papers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime
from typing import Any

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import queries as file_queries
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.inbox.disputes.actions import ask_in_person
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.queries import logins
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.facts import rules
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.signers import list_involved
from micro_projects.execution.project.disclosure_actions import disclose, to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.parties import pseudonymize_actors
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_PAPER = N_("%(day)s的%(kind)s")
_WITH_AMOUNT = N_("%(day)s的%(kind)s（%(amount)s）")
_RECORDED = N_("项目%(code)s登记第%(number)d号单据：%(paper)s。")
_WITHDRAWN = N_("项目%(code)s撤回登记有误的第%(number)d号单据：%(paper)s。")
_SIGNED = N_("项目“%(title)s”登记了有您签字的单据：%(paper)s。%(party)s如您没有签过，或内容不符，请反映。")
_REIMBURSED = N_("项目“%(title)s”登记了付给您的款项：%(paper)s。如您没有收到，或金额不符，请反映。")
_PARTY = N_("承接单位或收款人：%(name)s。")


def describe_paper(paper: Paper) -> Sentence:
    """Return a paper's day, kind and amount. It names nobody, because a summary cannot be redacted in part."""
    assert paper.day is not None
    words = {"day": to_date_argument(paper.day), "kind": build_message(rules.LABELS[paper.kind])}
    if paper.amount:
        return build_message(_WITH_AMOUNT, **words, amount=paper.amount)
    return build_message(_PAPER, **words)


def disclose_papers(project: Project, papers: Sequence[Paper], now: datetime) -> None:
    for paper in papers:
        assert paper.entered_by and paper.entered_at and paper.confirmed_by
        signer_ids = filter(None, (signer.person_id for signer in paper.signers))
        names = people_queries.names([paper.entered_by, paper.confirmed_by, *signer_ids])
        facts = {
            "clerk": mark_person_name(names[paper.entered_by]),
            "confirmed_by": mark_person_name(names[paper.confirmed_by]),
            "entered_on": paper.entered_at.astimezone(ZONE).date(),
            "fen": paper.amount.fen,
            "happened_on": paper.day,
            "number": paper.number,
            "paper_kind": paper.kind,
            "two_hands": pseudonymize_actors(
                project, {"checker": paper.confirmed_by, "typist": paper.entered_by}
            ),
            "withheld_fen": paper.withheld,
        }
        if paper.withdraws_id:
            kind, text, number = "paper_withdrawn", _WITHDRAWN, _get_number(paper.withdraws_id)
            facts |= {"reason": mark_user_text(paper.text), "withdraws_number": number}
        else:
            kind, text, number = "paper", _RECORDED, paper.number
            facts |= _list_contents(paper, names)
        message = build_message(text, code=project.code, number=number, paper=describe_paper(paper))
        disclose(project, kind, message, now, to_log_facts(facts))


def _get_number(paper_id: int) -> int | None:
    return db.session.get_one(Paper, paper_id).number


def _list_contents(paper: Paper, names: Mapping[int, str]) -> dict[str, object]:
    files = file_queries.by_ids(scan.file_id for scan in paper.scans)
    mark_name = mark_user_text if rules.KINDS[paper.kind].lines == "assets" else mark_person_name
    lines = [
        {
            "asset_quantity": mark_user_text(line.quantity),
            "balance_number": _to_public_number(line.deal),
            "fen": line.amount.fen,
            "issued_on": line.day,
            "name": mark_name(line.name),
            "project_share": line.share,
            "receipt_number": line.invoice_number,
            "text": mark_user_text(line.item),
        }
        for line in paper.lines
    ]
    return {
        "agreed_payee": mark_person_name(paper.agreed_payee),
        "balance_number": _to_public_number(paper.deal),
        "changes_scope": paper.changes_scope or None,
        "counterparty": mark_person_name(paper.party),
        "credit_code": paper.contractor_id
        and db.session.get_one(Contractor, paper.contractor_id).credit_code,
        "daily_penalty_share": paper.daily_penalty_share,
        "document_number": mark_user_text(paper.document_number),
        "documents": [files[scan.file_id].sha256.hex() for scan in paper.scans],
        "finding": paper.finding_id and db.session.get_one(SubjectRow, paper.finding_id).code,
        "in_use_on": paper.in_use_on,
        "is_bounced": paper.is_bounced or None,
        "is_partial": paper.is_partial or None,
        "maintainer": mark_user_text(paper.maintainer),
        "paid_by": mark_user_text(paper.payer),
        "paper_lines": [to_log_facts(line) for line in lines],
        "passed": paper.is_passed,
        "penalty": paper.penalty,
        "repair_days": paper.repair_days,
        "replaces_number": paper.replaces_id and _get_number(paper.replaces_id),
        "retention_months": paper.retention_months,
        "retention_share": paper.retention_share,
        "signed_by": [
            mark_person_name(signer.name or names[signer.person_id or 0]) for signer in paper.signers
        ],
        "text": mark_user_text(paper.text),
        "until_on": paper.until,
        "warranty_months": paper.warranty_months,
    }


def _to_public_number(deal: int | None) -> int | None:
    """Contracts from the screen or an import have no number in the register."""
    return deal if deal and deal > 0 else None


def to_log_facts(values: Mapping[str, object]) -> dict[str, Any]:
    return {
        key: value.fen
        if isinstance(value, Money)
        else value.isoformat()
        if isinstance(value, date)
        else value
        for key, value in values.items()
        if value or isinstance(value, int)
    }


def notify_signers(project: Project, papers: Sequence[Paper], now: datetime) -> None:
    """Tell those whom a paper names what it says, with the button that disputes it. Each paper has its own message."""
    told: set[int] = set()
    for paper in papers:
        if paper.withdraws_id:
            continue
        seen_it = {paper.entered_by, paper.confirmed_by}
        signer_ids = {signer.person_id for signer in paper.signers}
        payee_ids = {paper.payee_id} if paper.kind in rules.PAYING else set()
        words = {"title": project.title, "paper": describe_paper(paper), "paper_id": paper.id}
        words |= {"fen": paper.amount.fen, "involved": " ".join(map(str, sorted(list_involved(paper))))}
        party = build_message(_PARTY, name=paper.party) if paper.party else ""
        for people, message in (
            (signer_ids, build_message(_SIGNED, **words, party=party)),
            (payee_ids - signer_ids, build_message(_REIMBURSED, **words)),
        ):
            disputable = mark_disputable(message, "paper", project.place_id, paper.entered_by)
            send_notification(people - seen_it, disputable, url(project), now, at_once=True)
            told.update(filter(None, people - seen_it))
    for person_id in sorted(told - set(logins(list(told)))):
        ask_in_person(person_id, now)
