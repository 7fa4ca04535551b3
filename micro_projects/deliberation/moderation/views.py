"""Pages for reporting a contribution, reviewing it, and the public moderation statistics."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any

from flask import Response, jsonify, make_response, redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files import queries as file_queries
from micro_projects.community.people.guest_limits import record_attempt
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.deliberation.moderation import (
    holding,
    post_queries,
    review_actions,
    review_queries,
    rules,
)
from micro_projects.deliberation.moderation.blueprint import bp
from micro_projects.deliberation.moderation.forms import (
    AbridgeForm,
    AppealForm,
    DecideAppealForm,
    DecideForm,
    HideForm,
    ReadForm,
    ReportForm,
)
from micro_projects.deliberation.moderation.models import ModerationDecision, ModerationReview, Report
from micro_projects.deliberation.moderation.queries import hidden_of
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks import shown_parts, signed_parts
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import paging
from micro_projects.web.access import NOT_ALLOWED, allow, may, permit
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import TransactionFactory, handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.deliberation.moderation import public_queries

_GUEST_REPORTER = "guest_reporter"

# Reporting


@bp.get("/words/<token>/report")
@allow("conduct.report_as_guest")
def report(token: str) -> ResponseReturnValue:
    return _render_report_page(token, ReportForm())


@bp.post("/words/<token>/report")
@allow("conduct.report_as_guest")
def report_post(token: str) -> ResponseReturnValue:
    form = ReportForm()
    actor = get_actor_or_none()

    def limit_guests() -> None:
        if actor is None:
            limits = {
                f"content|{request.remote_addr}": rules.GUEST_REPORTS_PER_ADDRESS,
                "content": rules.GUEST_REPORTS_IN_ALL,
            }
            record_attempt(limits, rules.TOO_MANY_GUEST_REPORTS)

    def submit_report(at: datetime, _counted: None) -> int:
        send = partial(review_actions.report, actor) if actor else review_actions.report_as_guest
        key = review_queries.get_post_key(token)
        return send(key, form.ground.data or "", form.text.data or "", at).reporter_id

    def show_receipt(reporter_id: int) -> str:
        if actor is None:
            session[_GUEST_REPORTER] = reporter_id
        return url_for("conduct.report", token=token)

    return handle_form(
        form,
        submit_report,
        lambda refused: _render_report_page(token, form, format_refusal_lines(refused)),
        show_receipt,
        ahead=limit_guests,
        within=begin_write,
    )


def _find_own_report(review: ModerationReview) -> Report | None:
    """Return the viewer's report in a review. A visitor's browser remembers only their latest."""
    actor = get_actor_or_none()
    reporter_id = actor.id if actor else session.get(_GUEST_REPORTER)
    return review_queries.my_report(review.id, reporter_id) if reporter_id else None


def _render_report_page(token: str, form: ReportForm, extra: Any = ()) -> str:
    key = review_queries.get_post_key(token)
    content = review_queries.get_contribution_text(*key)
    review = review_queries.find_latest_review(*key)
    if review is not None and review.state == "released":
        review = None
    actor = get_actor_or_none()
    may_hide = actor is not None and not review_actions.find_hiding_bar(actor, key, content, now())
    own_report = _find_own_report(review) if review is not None else None
    hidden = review is not None and review.state in rules.HIDING
    return render_template(
        "deliberation/report.html",
        content=content,
        own=actor is not None and content.author_id == actor.id,
        is_guest=actor is None,
        review=review,
        mine=own_report
        if review is not None and (review.state == "open" or review.edition == content.edition)
        else None,
        hidden=hidden,
        decided=review is not None and review.state != "open" and review.edition == content.edition,
        form=form,
        what=POST_SOURCES[key.kind].label,
        files=[file for file in review_queries.list_attachments(key) if file.public],
        hide_url=url_for("conduct.hide", token=token) if may_hide else "",
        extra=list(extra),
    )


@bp.route("/words/<token>/hide", methods=["GET", "POST"])
@allow("conduct.hide")
def hide(token: str) -> ResponseReturnValue:
    """Hide a post at once, pending review."""
    form = HideForm()
    actor = get_actor()
    key = review_queries.get_post_key(token)
    content = review_queries.get_contribution_text(*key)
    permit(actor, "conduct.hide", content.place_id, content.path)
    bar = review_actions.find_hiding_bar(actor, key, content, now())
    require(bar is not NOT_ALLOWED, NOT_ALLOWED)

    def render_form(refused: Refused | None) -> ResponseReturnValue:
        review = review_queries.find_latest_review(*key)
        if review is not None and review.state in rules.HIDING:
            return redirect(url_for("conduct.review", token=review.token), 303)
        return render_template(
            "deliberation/hide.html",
            form=form,
            content=content,
            what=POST_SOURCES[key.kind].label,
            files=[file for file in review_queries.list_attachments(key) if file.public],
            is_proposal=key.kind == "proposal",
            series_size=len(post_queries.load_series(*key)),
            report_url=url_for("conduct.report", token=token) if bar else "",
            is_concerned=actor.id in review_queries.find_deciders(key, content, (), now()).concerned,
            decides=review and review_actions.is_second_person(actor, review, now()),
            extra=format_refusal_lines(refused),
        )

    return handle_form(
        form,
        lambda at: (
            review_actions.hide_at_once(actor, key, form.ground.data or "", form.reason.data or "", at).token
        ),
        render_form,
        lambda review_token: url_for("conduct.review", token=review_token),
        within=publish,
    )


# Reviews


@bp.get("/words/reviews/<token>")
@allow("conduct.read")
def review(token: str) -> ResponseReturnValue:
    """Show a review's decisions and reasons; deciders also see the reports and the decision form."""
    return _render_review_page(review_queries.review(token))


def _render_review_page(
    review: ModerationReview, extra: Any = (), words: str | None = None, **forms: Any
) -> str:
    """Render a moderation review, showing only what the viewer may see; raises `Refused` if they may not see it."""
    actor = get_actor_or_none()
    at = now()
    decisions = review_queries.decisions(review.id)
    was_hidden = False in decisions and decisions[False].outcome == "hide"
    deciding = (
        actor is not None and review.state in rules.WAITING and review_actions.may_decide(actor, review, at)
    )
    handles = deciding or (
        _has_decided(actor, decisions) and may(actor, "conduct.decide", review.place_id, review.path)
    )
    abridging = actor is not None and review_actions.may_abridge(actor, review, at)
    holds_office = actor is not None and actor.holds(frozenset(rules.CHAIN), review.path)
    is_staff = holds_office or handles
    own_report = None if is_staff else _find_own_report(review)
    is_author = actor is not None and actor.person_id == review.author_id
    is_party = is_staff or abridging or own_report is not None or (is_author and review.state != "open")
    require(is_party or review.state not in ("open", "kept"), rules.NO_REVIEW)
    content = review_queries.get_contribution_text(review.kind, review.said_id)
    record_version(content.edition)
    may_read_hidden = review.state in rules.MASKING and may(
        actor, "conduct.read_hidden", review.place_id, review.path
    )
    may_redact = may(actor, "redaction.request", review.place_id, review.path)
    is_masked = is_staff and review.state != "held" and bool(mask_queries.list_masks(review.token))
    # A kept contribution can be edited and then hidden by a later review.
    hiding = review.state in rules.MASKING or (is_staff and bool(hidden_of({review.kind: [review.said_id]})))
    is_first_reader = deciding and review.state in rules.UNDECIDED
    sees_content = words is not None or is_author or is_first_reader or (is_staff and not hiding)
    shown_review = (is_author and review_queries.find_latest_review(review.kind, review.said_id)) or review
    post = _describe_post(shown_review, content, is_author) if sees_content else {"content": content}
    key = rules.PostKey(review.kind, review.said_id)
    interim = review_queries.find_interim_hiding(review.id)
    was_shown_again = review.state in ("released", "restored")
    can_appeal = is_author and review.state == "hidden"
    days_owed = (
        review.state == "hidden"
        and at >= review.due_at
        and outage_deadlines.is_owed(
            review.state_since, cycle_queries.ruleset_of(review.place_id).appeal_days, at
        )
    )
    return render_template(
        "deliberation/review.html",
        **post,
        review=review,
        sees_content=sees_content,
        is_party=is_party,
        post_token=key.token,
        is_public=holds_office and post_queries.is_public(key),
        interim=interim,
        is_hider_concerned=interim is not None
        and review.state == "suspended"
        and interim.by_id in review_queries.load_deciders(review, at).concerned,
        hid_it=interim is not None and actor is not None and interim.by_id == actor.id,
        redactions=redaction_queries.list_in_force(review.token) if was_shown_again else [],
        is_redaction_requested=is_masked and bool(redaction_queries.list_requested(review.token)),
        matches=holding.find_matches(post["content"].text, review.place_id) if is_first_reader else [],
        next_held=review_queries.find_next_held(review) if handles and not deciding else None,
        quoted=review_queries.still_disclosed(review, decisions[False].ground, content.text)
        if may_redact and was_hidden and not is_masked  # hidden by a release that had no masks
        else [],
        has_signed_copies=is_masked and bool(signed_parts.find_signed_copies(review.token)),
        first=decisions.get(False),
        second=decisions.get(True),
        appeal=review_queries.appeal(review.id),
        # Only those handling the review see the reports, which could identify a reporter.
        reports=review_queries.reports(review.id) if handles or abridging else [],
        handles=handles,
        works=is_staff,
        deciding=deciding,
        abridging=abridging,
        needs_second=deciding and review_actions.needs_second_person(review, at),
        may_redact=may_redact,
        author=is_author,
        may_appeal=can_appeal and (at < review.due_at or days_owed),
        days_owed=days_owed,
        may_read_signed=may_read_hidden
        and review_queries.is_auditing(get_actor(), review, at)
        and bool(shown_parts.list_entry_keys(review.token)),
        may_read=may_read_hidden and review_actions.may_read(_assert_signed_in(actor), review, at),
        hiding=hiding,
        words=words,
        late=review.due_at <= at,
        rules=rules,
        sources=POST_SOURCES,
        forms={
            "decide": DecideForm(formdata=None, ground=interim.ground if interim else None),
            "appeal": AppealForm(formdata=None),
            "decide_appeal": DecideAppealForm(formdata=None),
            "abridge": AbridgeForm(formdata=None),
            "read": ReadForm(formdata=None),
        }
        | forms,
        extra=list(extra),
        submitted_form=next(iter(forms), ""),
    )


def _describe_post(
    review: ModerationReview, content: rules.ContributionText, is_author: bool
) -> dict[str, Any]:
    """Return the template context that shows a reviewed post to somebody who may read it."""
    files = review_queries.list_attachments(rules.PostKey(review.kind, review.said_id))
    if review.state not in rules.MASKING:
        return {
            "content": content,
            "earlier": review_queries.list_earlier_texts(review, content),
            "files": files,
            "sealed_files": [],
        }
    # Only its author can open a hidden file by URL; for others it travels inside the page.
    sealed = [*mask_queries.list_files(review.token), *(file for file in files if not file.is_withheld)]
    content = review_queries.with_earlier_texts(review, content)
    return {
        "content": content,
        "earlier": [],
        "files": sealed if is_author else [],
        "sealed_files": [(file, file_queries.to_data_url(file)) for file in sealed if not is_author],
    }


def _has_decided(actor: Actor | None, decisions: dict[bool, ModerationDecision]) -> bool:
    return actor is not None and any(row.by_id == actor.person_id for row in decisions.values())


def _assert_signed_in(actor: Actor | None) -> Actor:
    assert actor is not None, "only somebody who is signed in holds an office"
    return actor


def _handle_review_form(
    token: str,
    name: str,
    form: Any,
    action: Callable[[ModerationReview, datetime], object],
    within: TransactionFactory,
) -> ResponseReturnValue:
    """Run `action` in the `within` transaction and redirect, or redisplay form `name` with errors."""
    row = review_queries.review(token)
    return handle_form(
        form,
        partial(action, row),
        lambda refused: _render_review_page(
            review_queries.review(token), format_refusal_lines(refused), **{name: form}
        ),
        url_for("conduct.review", token=token),
        within=within,
    )


@bp.post("/words/reviews/<token>/decide")
@allow("conduct.decide")
def decide(token: str) -> ResponseReturnValue:
    form = DecideForm()

    def record_decision(row: ModerationReview, at: datetime) -> None:
        """Hide or keep the contribution, unless it was edited after the page was loaded."""
        require_unchanged(review_queries.get_contribution_text(row.kind, row.said_id).edition)
        hide = form.outcome.data == "hide"
        review_actions.decide(get_actor(), row, hide, form.ground.data or "", form.reason.data or "", at)

    return _handle_review_form(token, "decide", form, record_decision, publish)


@bp.post("/words/reviews/<token>/appeal")
@allow("conduct.appeal")
def appeal(token: str) -> ResponseReturnValue:
    form = AppealForm()
    return _handle_review_form(
        token,
        "appeal",
        form,
        lambda row, at: review_actions.appeal(get_actor(), row, form.text.data or "", at),
        begin_write,
    )


@bp.post("/words/reviews/<token>/decide-appeal")
@allow("conduct.decide_appeal")
def decide_appeal(token: str) -> ResponseReturnValue:
    form = DecideAppealForm()

    def record_appeal_decision(row: ModerationReview, at: datetime) -> None:
        review_actions.decide_appeal(get_actor(), row, form.upheld.data == "yes", form.reason.data or "", at)

    return _handle_review_form(token, "decide_appeal", form, record_appeal_decision, publish)


@bp.post("/words/reviews/<token>/abridge")
@allow("conduct.abridge")
def abridge(token: str) -> ResponseReturnValue:
    """Publish the author's finding or report without the passages that they leave out."""
    form = AbridgeForm()
    return _handle_review_form(
        token,
        "abridge",
        form,
        lambda row, at: review_actions.abridge(get_actor(), row, form.passages.data or "", at),
        publish,
    )


@bp.post("/words/reviews/<token>/words")
@allow("conduct.read_hidden")
def read_hidden(token: str) -> ResponseReturnValue:
    """Show hidden text to an authorised reader, recording the viewing in the audit trail and the public count."""
    form = ReadForm()
    row = review_queries.review(token)
    read = review_actions.read_signed if "signed" in request.form else review_actions.read_hidden

    def render_text(text: str | bytes) -> Response | str:
        if isinstance(text, str):
            return _render_review_page(review_queries.review(token), words=text)
        response = Response(text, mimetype="application/jsonl")
        save_as(response, f"{token}.jsonl")
        return response

    return handle_form(
        form,
        lambda at: read(get_actor(), row, form.reason.data or "", at),
        lambda refused: _render_review_page(
            review_queries.review(token), format_refusal_lines(refused), read=form
        ),
        lambda text: make_response(render_text(text)),
        within=begin_write,
    )


# Public statistics


@bp.get("/c/<place>/words")
@allow("conduct.read")
def public(place: str) -> str:
    """Show a community's moderation statistics and the paginated list of hiding decisions."""
    community = place_queries.community(place)
    at = now()
    by_month = public_queries.months(community.id)
    rows = public_queries.list_hidden_posts(community.id, paging.after_id(), paging.SIZE + 1)
    return render_template(
        "deliberation/public.html",
        place=community,
        months=by_month,
        total=public_queries.total(by_month),
        waiting=public_queries.waiting(community.id, at),
        hold_mode=holding.get_mode(community.id),
        page=paging.page(rows, lambda row: row.review.id),
        rules=rules,
        sources=POST_SOURCES,
    )


@bp.get("/c/<place>/words.json")
@allow("conduct.read")
def public_json(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    at = now()
    statistics = public_queries.as_json(
        public_queries.months(community.id), public_queries.waiting(community.id, at)
    )
    return jsonify({"place": community.code, "as_of": _format_instant(at), **statistics})


def _format_instant(at: datetime) -> str:
    return at.isoformat(timespec="seconds")
