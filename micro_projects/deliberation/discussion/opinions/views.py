"""Pages for reading and giving professional opinions and commissioned quotations (P7)."""

from __future__ import annotations

from contextlib import AbstractContextManager
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files import actions as file_actions
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.opinions import queries
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.forms import FORMS, QuotationForm
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values, record_version
from micro_projects.web.preview import publish
lazy from micro_projects.deliberation.discussion.opinions import actions
lazy from micro_projects.deliberation.discussion.opinions.actions import OpinionInput


@bp.get("/proposals/<code>/opinion")
@allow("deliberation.read")
def opinions(code: str) -> str:
    actor = get_actor_or_none()
    proposal_page = proposal_page_queries.load_proposal_page(
        code, judge_id=actor.id if actor and actor.roles else 0
    )
    proposal = proposal_page.proposal
    require(proposal.number is not None, proposal_rules.NO_PROPOSAL)
    latest = queries.newest(proposal.id)
    ids = [recorded.opinion.id for recorded in latest.values()]
    is_complete = {
        kind for kind, recorded in latest.items() if recorded.opinion.version == proposal.version
    } >= set(opinion_rules.KINDS)
    is_deliberating = rules.may_speak(proposal.state)
    return render_template(
        "deliberation/discussion/opinions.html",
        sheet=proposal_page,
        proposal=proposal,
        latest_opinions=latest,
        items=queries.items(ids),
        documents=queries.files(ids),
        kinds=opinion_rules.KINDS,
        verdicts=opinion_rules.VERDICTS,
        capacities=opinion_rules.CAPACITIES,
        quantity=opinion_rules.quantity,
        is_complete=is_complete,
        until=queries.get_deadline(proposal)
        if proposal.state == "deliberating" and not is_complete
        else None,
        at=now(),
        may_give=_get_permitted_kinds(None if proposal_page.stands_aside else actor, proposal),
        may_quote=is_deliberating and may(actor, "deliberation.quotation", proposal.place_id, proposal.path),
    )


def _get_permitted_kinds(actor: Actor | None, proposal: Proposal) -> dict[str, bool]:
    if actor is None or not may(actor, "deliberation.opinion", proposal.place_id, proposal.path):
        return dict.fromkeys(opinion_rules.KINDS, False)
    gives_all = opinion_rules.gives_all(actor, proposal.path)
    return {
        kind: open_ and (gives_all or kind in opinion_rules.COUNSELS)
        for kind, open_ in _get_open_kinds(proposal).items()
    }


def _get_open_kinds(proposal: Proposal) -> dict[str, bool]:
    is_deliberating = rules.takes_opinions(proposal.state)
    return {
        kind: is_deliberating or (kind == "legality" and proposal.state == "advanced")
        for kind in opinion_rules.KINDS
    }


@bp.get("/proposals/<code>/opinion/<opinion_kind>")
@allow("deliberation.opinion")
def opinion(code: str, opinion_kind: str) -> ResponseReturnValue:
    require(opinion_kind in FORMS, opinion_rules.NO_KIND)
    return _render_opinion_page(
        code, opinion_kind, _build_opinion_form(opinion_kind, proposal_queries.by_code(code))
    )


def _build_opinion_form(kind: str, proposal: Proposal) -> Any:
    """A legal counsel gets no author fields, and may give only a legality opinion."""
    form = FORMS[kind]()
    if kind == "price" and proposal.simplified:
        form["items"].accept_total()
    if not opinion_rules.gives_all(get_actor(), proposal.path):
        require(kind in opinion_rules.COUNSELS, opinion_rules.NOT_COUNSELS)
        del form.capacity, form.given_by
    return form


@bp.post("/proposals/<code>/opinion/<opinion_kind>")
@allow("deliberation.opinion")
def opinion_post(code: str, opinion_kind: str) -> ResponseReturnValue:
    require(opinion_kind in FORMS, opinion_rules.NO_KIND)
    proposal = proposal_queries.by_code(code)
    form = _build_opinion_form(opinion_kind, proposal)

    def record_opinion(at: datetime) -> None:
        with _guard_opinion(form, proposal, opinion_kind):
            actions.give_opinion(
                get_actor(), proposal, _read_opinion_input(opinion_kind, form, proposal, at), at
            )

    return handle_form(
        form,
        record_opinion,
        lambda refused: _render_opinion_page(code, opinion_kind, form, format_refusal_lines(refused)),
        url_for("deliberation.opinions", code=code),
        within=publish,
    )


def _read_opinion_input(kind: str, form: Any, proposal: Proposal, at: datetime) -> OpinionInput:
    file_ids = []
    if form.document.prepared is not None:
        with force_chinese():
            alt = _("提案%(code)s的%(kind)s附件", code=proposal.code, kind=_(opinion_rules.KINDS[kind]))
        path = proposal.path
        file_ids.append(
            file_actions.attach_file(
                get_actor(), form.document.prepared, proposal.ref, proposal.place_id, path, alt, at
            ).id
        )
    return OpinionInput(
        kind,
        kind == "price" or form.favourable.data == "yes",
        form.explanation.data or "",
        form.capacity.data if "capacity" in form else "counsel",
        (form.given_by.data or "") if "given_by" in form else get_actor().name,
        form.items.items if kind == "price" else (),
        file_ids,
        form.happened_on.data,
    )


def _render_opinion_page(code: str, kind: str, form: Any, extra: Any = ()) -> str:
    return _render_staff_form(
        "deliberation.opinion", "deliberation/discussion/opinion.html", code, form, extra, kind
    )


@bp.get("/proposals/<code>/quotation")
@allow("deliberation.quotation")
def quotation(code: str) -> ResponseReturnValue:
    return _render_quotation_page(code, QuotationForm())


@bp.post("/proposals/<code>/quotation")
@allow("deliberation.quotation")
def quotation_post(code: str) -> ResponseReturnValue:
    form = QuotationForm()
    proposal = proposal_queries.by_code(code)

    def record_quotation(at: datetime) -> None:
        quoted_by = form.who.data
        items = form.items.items
        text = form.text.data or ""
        with _guard_opinion(form, proposal, "price"):
            actions.commission_quotation(
                get_actor(), proposal, quoted_by, items, text, at, form.happened_on.data
            )

    return handle_form(
        form,
        record_quotation,
        lambda refused: _render_quotation_page(code, form, format_refusal_lines(refused)),
        url_for("deliberation.opinions", code=code),
        within=publish,
    )


def _render_quotation_page(code: str, form: Any, extra: Any = ()) -> str:
    return _render_staff_form(
        "deliberation.quotation", "deliberation/discussion/quotation.html", code, form, extra, "price"
    )


def _read_opinion(proposal: Proposal, kind: str) -> Values:
    """Return the opinion that a further one of its kind supersedes."""
    row = queries.get_current_opinions(proposal).of.get(kind)
    parts = (f"{row.at.astimezone(ZONE):%Y-%m-%d %H:%M}", row.price, row.explanation_told) if row else ()
    summary = " · ".join(str(part) for part in parts if part)
    is_favourable = row is not None and row.favourable
    return {"row": row and row.id, "for": is_favourable and summary, "against": not is_favourable and summary}


def _guard_opinion(form: Form, proposal: Proposal, kind: str) -> AbstractContextManager[None]:
    """Refuse if such an opinion was given, or the proposal changed, since the page was loaded."""
    return guard_edit(
        form,
        lambda: _read_opinion(proposal, kind),
        version=lambda: proposal.version,
        labels={"for": _("肯定意见"), "against": _("否定意见")},
    )


def _render_staff_form(act_name: str, template: str, code: str, form: Any, extra: Any, kind: str) -> str:
    """Render an opinion or quotation form; raises `Refused` without permission or with a conflict of interest."""
    proposal_page = proposal_page_queries.load_proposal_page(code)
    proposal = proposal_page.proposal
    require(may(get_actor(), act_name, proposal.place_id, proposal.path), NOT_ALLOWED)
    require(proposal_page.version is not None, proposal_rules.NO_PROPOSAL)
    require(not condition_queries.interested(proposal, get_actor().id), proposal_rules.OWN_INTEREST)
    record_version(proposal.version)
    record_values(_read_opinion(proposal, kind))
    return render_template(
        template,
        sheet=proposal_page,
        proposal=proposal,
        text=proposal_page.version,
        form=form,
        kind=kind,
        name=opinion_rules.KINDS[kind],
        until=queries.get_deadline(proposal),
        at=now(),
        cap=proposal_page.cycle.pack.cap(proposal.kind),
        open=_get_open_kinds(proposal)[kind],
        kinds=KINDS,
        extra=list(extra),
    )
