"""Views to invite a provider and enter its quotation or bank account.

Its other documents use the provider's own forms: see `handle_project_form`.
"""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.people.activation.rules import LIFE
from micro_projects.community.places.models import Place
from micro_projects.execution.bank.accounts import actions as account_actions
from micro_projects.execution.bank.accounts.encryption import AccountDetails
from micro_projects.execution.bank.forms import Account
from micro_projects.execution.blueprint import bp
from micro_projects.execution.project import award_queries, parties
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import attach_project_file, handle_project_form
from micro_projects.execution.providers import actions, forms, queries, rules
from micro_projects.extensions import db
from micro_projects.kernel.base32 import grouped
from micro_projects.kernel.money import ZERO
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.secret_flash import store_secret
from micro_projects.web.transactions import begin_write


@bp.route("/contractors/invite", methods=["GET", "POST"])
@allow("project.invite_provider")
def invite_provider() -> ResponseReturnValue:
    """Show and handle the officer's form for inviting a provider."""
    form = forms.InviteProvider()
    by = get_actor()

    def register_provider(at: datetime) -> str:
        """Register the provider and return the URL of its page."""
        contact = form.contact.data or form.owner.data
        on_paper = form.channel.data == "paper"
        contractor = actions.invite_provider(
            by,
            form.said(),
            contact,
            at,
            social=form.social.data,
            on_paper=on_paper,
            individual=form.individual.data,
        )
        return url_for("projects.speaker", credit_code=contractor.credit_code)

    return handle_form(
        form,
        register_provider,
        lambda refused: render_template(
            "execution/providers/invite.html", form=form, extra=format_refusal_lines(refused)
        ),
        str,
    )


def _build_result_url(credit_code: str, activation_code: str) -> str:
    """Return the URL of the representative's page, which shows the activation code for a few minutes."""
    path = url_for("projects.speaker", credit_code=credit_code)
    secret = {"code": grouped(activation_code, 4), "days": LIFE.days}
    return store_secret(path, secret, now())


@bp.post("/contractors/<credit_code>/activation-code")
@allow("project.issue_provider_code")
def issue_activation_code(credit_code: str) -> ResponseReturnValue:
    """Issue a new activation code to a provider that has no account yet."""
    with begin_write() as at:
        code = actions.issue_activation_code(get_actor(), award_queries.contractor(credit_code), at)
    return redirect(_build_result_url(credit_code, code), 303)


@bp.post("/contractors/<credit_code>/paper")
@allow("project.set_on_paper")
def set_on_paper(credit_code: str) -> ResponseReturnValue:
    """Allow or stop the entry of a provider's paper documents."""
    with begin_write() as at:
        actions.set_on_paper(
            get_actor(), award_queries.contractor(credit_code), request.form.get("allowed") == "yes", at
        )
    return redirect(url_for("projects.speaker", credit_code=credit_code), 303)


@bp.route("/projects/<code>/paper-quote", methods=["GET", "POST"])
@allow("project.enter_paper")
def enter_quotation(code: str) -> ResponseReturnValue:
    """Show and handle the form for a quotation received on paper."""
    project = project_queries.project(code)
    form = forms.PaperQuote()
    form.provider.choices = [
        SelectChoice(bidder.credit_code, bidder.name) for bidder in queries.list_paper_bidders(project, now())
    ]

    def save_quotation(at: datetime) -> None:
        scan = attach_project_file(project, form.paper.prepared, rules.PAPERS["quote"], at, public=False)
        contractor = award_queries.contractor(form.provider.data)
        amount = form.amount.data or ZERO
        actions.enter_quotation(
            get_actor(), project, contractor, amount, form.days.data, form.text.data or "", scan, at
        )

    return handle_project_form(
        project,
        "project.enter_paper",
        form,
        save_quotation,
        title=_("代录纸质报价"),
        states=("procuring",),
        template="execution/providers/quote.html",
        files=True,
        keep_draft=False,
    )


@bp.route("/projects/<code>/payee-account", methods=["GET", "POST"])
@allow("project.enter_account")
def enter_payee_account(code: str) -> ResponseReturnValue:
    """Show and handle the bank account form for a reimbursement or a provider that works on paper."""
    project = project_queries.project(code)
    form = Account(holder=parties.get_represented_contractor(get_actor(), project).name)
    is_verified = db.session.get_one(Place, project.place_id).uses("bank")

    def save_account(at: datetime) -> None:
        details = AccountDetails(form.number.data, form.bank.data, form.bank_code.data or "")
        account_actions.enter_project_account(get_actor(), project, form.holder.data, details, at)

    return handle_project_form(
        project,
        "project.enter_account",
        form,
        save_account,
        title=_("登记收款账户"),
        lede=_("账户只需登记一次，后续项目均可沿用。经财务电话核实后方可付款。")
        if is_verified
        else _(
            "本社区未启用银行流水对账，系统不核实此账户，付款也不以登记为条件。请财务在转账前自行向收款人核实账号。"
        ),
        label=_("保存并等待电话核实") if is_verified else _("保存"),
        keep_draft=False,
    )


bp.add_app_template_global(queries.has_paper)
