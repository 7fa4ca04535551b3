"""Small purchases as release 1.5.0 stored them. No form makes these rows any more, but pages and checks read them."""

from dataclasses import dataclass
from io import BytesIO

import pytest
from sqlalchemy import select

from builders.projects import SUPERVISOR
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.files.actions import attach_file, prepare
from micro_projects.demo.invoices import draw_receipt
from micro_projects.demo.pictures import picture
from micro_projects.disclosure.corrections import actions as correction_actions
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Field
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
from micro_projects.execution.on_screen.acceptance import checklist_actions
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.acceptance.rules import RECEIPTS
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.contracts.template import PlannedMilestone
from micro_projects.execution.on_screen.milestones.models import Evidence, EvidenceFile
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.purchases.queries import find_claim
from micro_projects.execution.on_screen.sending import actions as sending_actions
from micro_projects.execution.on_screen.services_and_goods.actions import record_lines
from micro_projects.execution.on_screen.services_and_goods.rules import DeliveredItem
from micro_projects.execution.project import award_queries, on_screen, queries, task_actions
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE, MILESTONE, PAYMENT
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.next_steps import Link
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

BUYER = "worker1"


def receipt(yuan=5_800, seller="街坊茶点铺", title="茶点", number="00120034", scan=None, **columns):
    return {
        "amount": Money.yuan(yuan),
        "seller": seller,
        "title": title,
        "number": number,
        "scan": scan,
        **columns,
    }


def attach(works, content, alt, now, *, public=False):
    project, upload = works.project, prepare(BytesIO(content))
    about = (project.ref, project.place_id, project.path, alt)
    return attach_file(works.as_(BUYER), upload, *about, now, public=public).id


def store_purchase(works, *receipts, lines=(), photos=("photo1",), sheet=None, pays_seller=False):
    """Leave the project awaiting its supervisor, with an open claim. `lines` are (title, quantity)."""
    with begin_write() as now:
        project, by, today = works.project, works.as_(BUYER), works.today()
        project.purchase = {"service": "self_run", "goods": "shop", "works": "repair"}[project.kind]
        db.session.flush()
        contract = _store_contract(works, now)
        milestone = queries.milestone_of(contract.id, 1)
        milestone.delivered_at, milestone.delivered_by = now, by.id
        apply_transition(milestone, MILESTONE, "deliver", by=by, at=now, project=project.id)
        task_actions.complete_task(project, "deliver", now, milestone.id)
        evidence = Evidence(milestone_id=milestone.id, by_id=by.id, at=now, text="已经办完。")
        db.session.add(evidence)
        db.session.flush()
        ids = [attach(works, picture(name, 90), project.title, now, public=True) for name in photos]
        db.session.add_all(
            EvidenceFile(file_id=key, milestone_id=milestone.id, evidence_id=evidence.id) for key in ids
        )
        if project.kind != "works":
            sheet_id = sheet and attach(works, sheet, "签到表", now)
            items = [
                DeliveredItem(today, *line, None if row else sheet_id)
                for row, line in enumerate(lines or [(project.title, 40)])
            ]
            record_lines(project, contract, evidence, items, now)
        rows = [{"issued_on": today} | row for row in receipts or [receipt()]]
        for row in rows:
            row["file_id"] = attach(
                works, row.pop("scan") or draw_receipt(works.code + row["number"]), "票据", now
            )
        seller = (
            _store_payee("seller", rows[0]["seller"], works.as_("resident19").id, now)
            if pays_seller
            else None
        )
        _store_claim(works, rows, now, seller and seller.credit_code)
        apply_transition(project, MACHINE, "request_acceptance", by=by, at=now)
        before, after = ids if project.kind == "works" else (None, None)
        acceptance = Acceptance(
            because="", text=evidence.text, requested_by=by.id, before_file_id=before, after_file_id=after
        )
        acceptance_actions._add_acceptance(project, acceptance, now)
        if project.kind == "service":
            acceptance.participants_asked, acceptance.participants_satisfied = 30, 28
        acceptance_actions._create_checklist(project, acceptance, now)
    return works


def _store_payee(kind, name, person_id, now):
    code = f"{'STAFF' if kind == 'staff' else 'LOCAL'}-{person_id:012X}"
    details = {"address": "", "phone": "", "owner": "", "registered_at": now}
    payee = Contractor(person_id=person_id, kind=kind, name=name, credit_code=code, **details)
    db.session.add(payee)
    db.session.flush()
    return payee


def _store_contract(works, now):
    """The buyer took the contractor's place, and the contract was a spending limit."""
    project, by, today = works.project, works.as_(BUYER), works.today()
    payee = award_queries.contractor_of(by.id) or _store_payee("staff", by.name, by.id, now)
    contract = Contract(
        project_id=project.id,
        contractor_id=payee.id,
        number=f"{project.code}-BX",
        amount=project.approved,
        advance=ZERO,
        **dict.fromkeys(("retention", "penalty", "penalty_most"), 0),
        **dict.fromkeys(("signed_on", "starts_on", "ends_on"), today),
        by_id=by.id,
        at=now,
    )
    db.session.add(contract)
    db.session.flush()
    parts = [PlannedMilestone(RECEIPTS, "票据和现场照片", 100, contract.amount, today)]
    contract_actions.add_milestones(project, contract, parts, now)
    apply_transition(project, MACHINE, "paper_contracted", by=by, at=now)
    facts = contract_actions.build_contract_facts(project, contract, payee, parts) | {
        "method": project.purchase
    }
    facts["contractor"]["name"] = "社区工作者（凭票报销）"
    project_actions.contract(by, project.subject, contract.amount, build_message("报销单"), facts, now)
    apply_transition(project, MACHINE, "start", by=by, at=now)
    return contract


def _store_claim(works, rows, now, direct_payee=None):
    project, by = works.project, works.as_(BUYER)
    contract, number = queries.contract(project.id), queries.next_number(PaymentRequest, project.id)
    claim = PaymentRequest(
        project_id=project.id,
        contract_id=contract.id,
        number=number,
        kind="milestone",
        milestone_id=queries.milestone_of(contract.id, 1).id,
        amount=Money.sum(row.get("share") or row["amount"] for row in rows),
        withheld=ZERO,
        invoice_number=f"{contract.number}{number}",
        invoice_issuer=award_queries.contractor_of(by.id).credit_code,
        direct_payee=direct_payee,
        requested_by=by.id,
        requested_at=now,
        due_at=now,
        state=PAYMENT.start,
        state_since=now,
    )
    db.session.add(claim)
    db.session.flush()
    db.session.add_all(PurchaseReceipt(project_id=project.id, payment_id=claim.id, **row) for row in rows)
    expenses = [
        {
            "document": "0" * 64,
            "fen": row["amount"].fen,
            "issued_on": row["issued_on"].isoformat(),
            "receipt_number": row["number"],
            "reimbursed": (row.get("share") or row["amount"]).fen,
            "seller": mark_user_text(row["seller"]),
            "title": mark_user_text(row["title"]),
        }
        for row in rows
    ]
    facts = {"claimant": mark_person_name(by.name), "expenses": expenses, "number": number}
    disclose(project, "receipts", build_message("报销票据"), now, facts)


def accept_purchase(works):
    """Let the supervisor pass it, and the officer verify the claim and post notice E3, as both could then."""
    with pytest.MonkeyPatch.context() as patch, begin_write() as now:
        patch.setattr(on_screen, "ON_SCREEN", frozenset())
        project, officer = works.project, works.as_("officer")
        items = queries.check_items(queries.acceptance(project.id).id)
        checklist_actions.tick(works.as_(SUPERVISOR), project, {item.number: "passed" for item in items}, now)
        acceptance_actions.accept(officer, project, works.hand_over(), now)
        project.retention_until = None
        claim = find_claim(project.id)
        claim.verified_by, claim.verified_at = officer.id, now
        apply_transition(claim, PAYMENT, "verify", by=officer, at=now, project=project.id)
    return works


def release_claim(works):
    with begin_write() as now:
        project, finance = works.project, works.as_("finance")
        claim = find_claim(project.id)
        claim.released_by, claim.released_at = finance.id, now
        apply_transition(claim, PAYMENT, "release", by=finance, at=now, project=project.id)
        sending_actions.open_record(finance, project, claim, None, now)
        payment_actions._post_payment(finance, project, claim, None, now)
    return works


@dataclass
class _Receipt(Correctable):
    kind = "receipt"
    roles = frozenset({"worker"})

    works: object
    rows: list

    def list_fields(self):
        formats = {"title": "line", "seller": "code", "number": "code", "amount": "money", "file_id": "file"}
        return [Field(name, "票据", shown, getattr(self.rows[0], name)) for name, shown in formats.items()]

    def assess(self, edit, now):
        return Assessment(confirmers=frozenset({"officer", "finance"}))

    def apply(self, by, edit, now):
        if "amount" not in edit.values:
            for name, value in edit.values.items():
                setattr(self.rows[0], name, value)
            return
        project = self.works.project
        payment_actions.return_payment(by, project, find_claim(project.id), "金额有误", now)
        names = ("seller", "title", "number", "issued_on", "amount", "file_id")
        first, *others = ({name: getattr(row, name) for name in names} for row in self.rows)
        _store_claim(self.works, [first | edit.values, *others], now)


def correct_receipt(works, by="finance", scan=None, **values):
    """Store a confirmed correction of the claim's first receipt. A new amount made a new claim."""
    with begin_write() as now:
        project = works.project
        rows = db.session.scalars(
            select(PurchaseReceipt).filter_by(payment_id=find_claim(project.id).id)
        ).all()
        page = Link("projects.project", {"code": project.code})
        record = _Receipt(project.subject, project.code, rows[0].id, build_message("票据"), page, works, rows)
        values |= {"file_id": attach(works, scan, "票据", now)} if scan else {}
        correction = correction_actions.request_correction(
            works.as_(BUYER), record, values, "录入时写错了", now, is_material=True
        )
        edit = correction_actions.load_edit(correction, record, now)
        correction_actions._apply_correction(
            works.as_(by), correction, record, edit, record.assess(edit, now), now
        )
