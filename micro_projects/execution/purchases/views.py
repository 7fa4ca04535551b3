"""Views to announce, record and reimburse a small purchase or self-run activity."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files.rules import READERS
from micro_projects.community.places.models import Place
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.execution.activities import delivery_record
from micro_projects.execution.bank.queries import live_accounts
from micro_projects.execution.blueprint import bp
from micro_projects.execution.debts.warnings import warn_of_debts
from micro_projects.execution.invoices.queries import find_paying_bodies
from micro_projects.execution.invoices.rules import check_buyer
from micro_projects.execution.payments import conditions
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project import award_queries, parties
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import (
    attach_project_file,
    handle_project_form,
    require_project_permission,
)
from micro_projects.execution.project.models import Project
from micro_projects.execution.providers.forms import PaperScan
from micro_projects.execution.purchases import actions, early_spending, forms, payer_actions, queries, rules
from micro_projects.execution.purchases.payee_queries import get_payee
from micro_projects.execution.purchases.rules import Receipt
from micro_projects.execution.sending.forms import ReimburseForm, offer_only_transfer
from micro_projects.execution.services_and_goods.forms import MAX_ROWS
from micro_projects.execution.services_and_goods.sign_in_sheets import attach_sheets
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.forms import Form
from micro_projects.web.optimistic_lock import guard_edit, record_values, record_version, require_unchanged
from micro_projects.web.preview import label_preview


@bp.route("/projects/<code>/purchase/date", methods=["GET", "POST"])
@allow("project.announce_date")
def announce_date(code: str) -> ResponseReturnValue:
    """Show and handle the form that announces or moves the day."""
    project = project_queries.project(code)
    form = forms.AnnounceDate(data=record_values({"planned_on": project.planned_on}))
    if project.small_repair:
        form.planned_on.label.text = _("预计维修日期")

    @guard_edit(form, lambda: {"planned_on": project.planned_on})
    def save(at: datetime) -> None:
        actions.announce_date(get_actor(), project, form.planned_on.data, at)

    return handle_project_form(
        project,
        "project.announce_date",
        form,
        save,
        title=_("预告维修日期") if project.small_repair else _("预告活动或到货日期"),
        step="purchase",
        label=label_preview(_("登记并公开")),
    )


@bp.route("/projects/<code>/purchase", methods=["GET", "POST"])
@allow("project.purchase")
def record_purchase(code: str) -> ResponseReturnValue:
    """Show and handle the one form for what was done, its photos and its receipts."""
    project = project_queries.project(code)
    require_project_permission(project, "project.purchase")
    require(project.state == "funded", WRONG_STATE)
    require(actions.can_purchase(project), rules.NOT_SMALL)
    form = _build_purchase_form(project)

    def save_purchase(at: datetime) -> None:
        attach_sheets(project, form, at)
        purchase = form.read_purchase(_store_receipts(project, form, {}, at))
        actions.record_purchase(get_actor(), project, purchase, at, early_reason=form.early_reason.data or "")

    return handle_project_form(
        project,
        "project.purchase",
        form,
        save_purchase,
        title=_("登记完成情况并报销"),
        lede=_("请在项目完成后填写本表。经监督员查看、街道验收且公示期满后，由财务凭票付款。"),
        template="execution/purchases/record.html",
        earliest_day=early_spending.find_earliest_day(project),
        files=True,
    )


def _build_purchase_form(project: Project) -> forms.RecordPurchase | forms.RecordRepair:
    if project.small_repair:
        return forms.RecordRepair()
    first_line = {"title": project.title, "delivered_on": project.planned_on}
    if project.kind != "service":
        return forms.RecordPurchase(project.kind, lines=[first_line])
    lines = delivery_record.suggest_lines(project, now())[:MAX_ROWS] or [first_line]
    return forms.RecordActivity(project.kind, lines=lines, **delivery_record.suggest_feedback(project, now()))


@bp.route("/projects/<code>/purchase/receipts", methods=["GET", "POST"])
@allow("project.claim_receipts")
def claim_receipts(code: str) -> ResponseReturnValue:
    """Show and handle the form for correcting a returned claim, prefilled with its receipts."""
    project = project_queries.project(code)
    claim = require_found(queries.find_claim(project.id) if project.purchase else None, rules.NOT_SMALL)
    earlier = queries.list_receipts(claim.id)
    rows = [
        {
            "seller": or_blank(receipt.seller_told),
            "title": or_blank(receipt.title_told),
            "amount": receipt.amount,
            "issued_on": receipt.issued_on,
            "number": receipt.number,
            "share": receipt.share,
            "earlier": scan.token,
        }
        for receipt, scan in earlier
    ]
    payee = "other" if claim.pays_other_payer else "seller" if claim.direct_payee else "claimant"
    form = forms.ClaimReceipts(receipts=rows, payee=payee)
    scans = {scan.token: scan.id for _receipt, scan in earlier}
    return handle_project_form(
        project,
        "project.claim_receipts",
        form,
        lambda at: actions.claim_receipts(
            get_actor(),
            project,
            _store_receipts(project, form, scans, at),
            at,
            early_reason=form.early_reason.data or "",
            payee=form.read_payee(),
        ),
        title=_("更正票据，重新报销"),
        lede=_("如某张票据不再报销，请清空对应各栏。如不更换照片，无需重新上传。"),
        template="execution/purchases/claim.html",
        earliest_day=early_spending.find_earliest_day(project),
        files=True,
        claim=claim,
    )


def _store_receipts(
    project: Project, form: forms.ClaimReceipts, scans: dict[str, int], at: datetime
) -> list[Receipt]:
    """Attach the uploaded scans privately and return the receipts. `scans` holds earlier file ids by token."""
    receipts = []
    for row in (entry.form for entry in form.receipts if not entry.form.is_blank()):
        uploaded = attach_project_file(project, row.scan.prepared, N_("票据"), at, public=False)
        file_id = require_found(uploaded or scans.get(row.earlier.data), rules.NO_RECEIPT)
        receipts.append(
            Receipt(
                row.seller.data,
                row.title.data,
                row.number.data or "",
                row.issued_on.data,
                row.amount.data,
                file_id,
                row.share.data or None,
            )
        )
    return receipts


@bp.route("/projects/<code>/purchase/payer", methods=["GET", "POST"])
@allow("project.confirm_claim")
def confirm_claim(code: str) -> ResponseReturnValue:
    """Show and handle the confirmation of whoever paid, or the upload of their signed claim."""
    project = project_queries.project(code)
    claim = require_found(queries.find_claim(project.id) if project.purchase else None, rules.NOT_SMALL)
    payer_actions.require_confirmable(get_actor(), project, claim)
    payer = get_payee(claim)
    paper = None if payer.person_id == get_actor().id else PaperScan()
    record_version(claim.id)

    def confirm(at: datetime) -> None:
        require_unchanged((queries.find_claim(project.id) or claim).id)
        scan_id = attach_project_file(
            project, paper.paper.prepared if paper else None, N_("报销单"), at, public=False
        )
        payer_actions.confirm_claim(get_actor(), project, claim, scan_id, at)

    return handle_project_form(
        project,
        "project.confirm_claim",
        paper or Form(),
        confirm,
        title=_("垫付人确认报销单"),
        label=_("确认"),
        template="execution/purchases/payer.html",
        previewed=paper is not None,
        files=paper is not None,
        claim=claim,
        accounts=live_accounts(contractor=payer.id),
    )


@bp.route("/projects/<code>/purchase/settle", methods=["GET", "POST"])
@allow("project.settle")
def settle_purchase(code: str) -> ResponseReturnValue:
    """Show and handle the form with which finance reimburses and settles in one step."""
    project = project_queries.project(code)
    form = ReimburseForm(text=_("按核对过的票据报销，余款退回。"))
    require_project_permission(project, "project.settle")
    claim = require_found(queries.find_claim(project.id) if project.purchase else None, rules.NOT_SMALL)
    record_version(claim.id)
    if claim.direct_payee:
        offer_only_transfer(form.sent_via)

    def settle_if_unchanged(at: datetime) -> None:
        """Settle, unless the receipts were replaced after the page was loaded."""
        require_unchanged((queries.find_claim(project.id) or claim).id)
        warn_of_debts(claim)
        actions.settle_purchase(get_actor(), project, form.text.data, at, form.read_sending())

    release_conditions = (
        conditions.to_release(project, claim, get_actor(), now())
        if claim.state in project_queries.OPEN_PAYMENTS
        else []
    )
    return handle_project_form(
        project,
        "project.settle",
        form,
        settle_if_unchanged,
        title=_("报销并决算"),
        lede=_("决算即项目的最终支出。提交后余款立即退回，决算公开，不能撤回。"),
        label=label_preview(_("报销并决算")),
        step="settle",
        template="execution/purchases/settle.html",
        claim=claim,
        seller_accounts=live_accounts(contractor=award_queries.contractor(claim.direct_payee).id)
        if claim.direct_payee
        else {},
        pays_by_hand=bool(release_conditions)
        and not db.session.get_one(Place, project.place_id).uses("bank"),
        unmet=[
            conditions.format_condition(condition) for condition in release_conditions if not condition.met
        ],
    )


@bp.app_template_global()
def load_receipts(project: Project, claim: PaymentRequest | None = None) -> dict[str, Any] | None:
    """Return the receipts of a purchase's `claim`, by default its latest; None for other projects."""
    claim = (claim or queries.find_claim(project.id)) if project.purchase else None
    if claim is None:
        return None
    by = get_actor_or_none()
    may_open = by is not None and by.holds(READERS, project.path)
    rows = queries.list_receipts(claim.id)
    total = Money.sum(receipt.amount for receipt, _scan in rows)
    may_check = by is not None and (
        may_open or by.holds(frozenset({"auditor"}), project.path) or by.id in parties.supervisors(project)
    )
    payer = get_payee(claim) if claim.pays_other_payer else None
    buyers = {receipt.buyer for receipt, _scan in rows if receipt.buyer and may_check}
    bodies = find_paying_bodies(project.path) if buyers else []
    return {
        "claim": claim,
        "rows": rows,
        "payer": payer.name if payer else "",
        "may_confirm": claim.awaits_payer and parties.acts_for(by, project, payer),
        "departures": list_departures(project.ref),
        "total": total,
        "may_open": may_open,
        "may_check": may_check,
        "wrong_buyers": {buyer for buyer in buyers if not check_buyer(buyer, bodies).met},
        "entry_methods": rules.ENTRY_METHODS,
    }
