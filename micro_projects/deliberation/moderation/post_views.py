"""The list of a record's posts, which every record's pages link to, and the policy for holding new ones."""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple

from flask import current_app, has_request_context, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files import queries as file_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.deliberation.moderation import holding, post_queries, queries, rules
from micro_projects.deliberation.moderation.blueprint import bp
from micro_projects.deliberation.moderation.forms import HoldPolicyForm
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks.rules import HELD, HIDDEN, has_placeholder
from micro_projects.disclosure.notices import current_text
from micro_projects.disclosure.notices import page_queries as notice_page_queries
from micro_projects.disclosure.notices.digest import build_digest
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web import paging
from micro_projects.web.access import ANYONE, GUARDED, NOT_ALLOWED, TABLE, allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values

_RECORDS = {section: record for record, section in post_queries.SECTIONS.items()} | {
    "library": "project",
    "inspections": "project",
}
"""The kind of record that a page is about, by the first segment of its URL."""
_COMMUNITY_PAGES = (
    "front.community",
    "council.sessions",
    "council.interest_register",
    "deliberation.agenda_opinion",
)


class RecordNotice(NamedTuple):
    """Why a record's own text is out of view. `texts` is empty except for its author."""

    review: ModerationReview
    hidden: rules.Hidden
    texts: list[str]


@bp.get("/words/on/<record>/<code>")
@allow("conduct.read")
def list_posts(record: str, code: str) -> str:
    """List what people wrote or uploaded on a record's pages, each with a link to report or hide it."""
    if record == "notice":
        return _render_notice_records(code)
    require(record in post_queries.SECTIONS, rules.NO_WORDS)
    kinds = post_queries.list_kinds(record)
    before = 0
    if request.args.get("kind") in kinds:
        kinds = [request.args["kind"]]
        before = paging.after_id()
    pages = {
        kind: paging.page(
            post_queries.list_posts(kind, code, before, paging.SIZE + 1), lambda post: post.said_id
        )
        for kind in kinds
    }
    posts = [post for page in pages.values() for post in page.rows]
    if record == "community":
        place = place_queries.community(code)
    else:
        found = posts[0] if posts else require_found(post_queries.find_record(record, code), rules.NO_WORDS)
        place = place_queries.by_id(found.place_id)
    actor = get_actor_or_none()
    return render_template(
        "deliberation/posts.html",
        record=record,
        code=code,
        record_url=post_queries.build_record_url(record, code),
        phone=place.phone,
        pages={kind: page for kind, page in pages.items() if page.rows},
        hidden=queries.hidden_of(
            {kind: [post.said_id for post in page.rows] for kind, page in pages.items()}
        ),
        files=file_queries.by_ids(post.said_id for post in posts if post.kind == "file"),
        viewer=actor.person_id if actor else None,
        may_hide=actor is not None and actor.holds(frozenset(rules.CHAIN), place.path),
        kinds={kind: source.label for kind, source in POST_SOURCES.items()},
    )


def _render_notice_records(code: str) -> str:
    """Render the choice among the records that a notice quotes, since it has no posts of its own."""
    page = notice_page_queries.load_notice_page(code)
    published = notice_page_queries.facts_of(notice_page_queries.parts(page.entry))
    _summary, facts = current_text.read_notice(page.notice, page.entry, published)
    # Proposals that were screened out are printed, but are not the notice's subjects.
    titles = {("proposal", item.code): item.title for item in build_digest(page.notice.kind, facts).items}
    listed = [
        row for row in log_queries.subjects(page.notice.id) if row.subject.kind in post_queries.SECTIONS
    ]
    links = notice_page_queries.described(row.subject for row in listed)
    for row in listed:
        link = links.get(row.subject.id)
        titles[row.subject.kind, row.code] = link.title if link else row.code
    return render_template("deliberation/notice_records.html", code=code, place=page.place, titles=titles)


@bp.app_template_global()
def find_page_record() -> tuple[str, str] | None:
    """Return the kind and code of the record whose public page is being shown, without a query."""
    view = current_app.view_functions.get(request.endpoint or "") if has_request_context() else None
    return _read_record_from_url() if view and TABLE.get(GUARDED.get(view, "")) == ANYONE else None


def _read_record_from_url() -> tuple[str, str] | None:
    arguments = request.view_args or {}
    section = request.path.split("/")[1]
    if request.endpoint in _COMMUNITY_PAGES:
        return "community", arguments["place"]
    code = arguments.get("code", "")
    if section not in _RECORDS or section == "c" or not code or code.startswith("draft-"):
        return None
    return _RECORDS[section], code.rpartition("-")[0] if section == "inspections" else code


@bp.app_template_global()
def load_record_notice(*titles: object, finding_text: str = "") -> RecordNotice | None:
    """Return why the page's record is out of view. Runs no query unless a title holds a placeholder."""
    is_masked = any(placeholder in str(title) for title in titles for placeholder in (HELD, HIDDEN))
    # Auditors and addressees need the way to a finding's text after its redaction too.
    record = _read_record_from_url() if is_masked or has_placeholder(finding_text) else None
    review = post_queries.find_record_review(*record) if record else None
    if review is None:
        return None
    actor = get_actor_or_none()
    is_author = actor is not None and actor.person_id == review.author_id
    hidden = queries.hidden(review.kind, [review.said_id])[review.said_id]
    return RecordNotice(review, hidden, mask_queries.list_originals(review.token) if is_author else [])


@bp.app_template_global()
def read_own_text(post: Any) -> str:
    """Return a question's or impression's text: as written for its author, otherwise as the public sees it."""
    actor = get_actor_or_none() if post.text in (HELD, HIDDEN) else None
    return (
        mask_queries.read_original(post, "text") if actor and actor.id == post.author_id else str(post.text)
    )


@bp.route("/words/policy", methods=["GET", "POST"])
@allow("conduct.set_policy")
def edit_policy() -> ResponseReturnValue:
    """Let an administrator choose which new posts are reviewed before publication in their area."""
    actor = get_actor()
    places = sorted(
        {place_queries.by_id(role.place_id) for role in actor.holdings if role.role == "admin"},
        key=lambda place: place.path,
    )
    code = request.args.get("place", places[0].code)
    place = require_found(next((place for place in places if place.code == code), None), NOT_ALLOWED)

    def read_policy() -> Values:
        policy = holding.find_policy(place.id)
        return {"mode": policy.mode if policy else "off", "word_list": policy.words if policy else ""}

    form = HoldPolicyForm(data=record_values(read_policy()))

    @guard_edit(form, read_policy)
    def save(at: datetime) -> None:
        holding.set_policy(actor, place, form.mode.data or "", form.word_list.data or "", at)

    return handle_form(
        form,
        save,
        lambda refused: render_template(
            "deliberation/hold_policy.html",
            form=form,
            place=place,
            places=places,
            in_force=rules.HOLD_MODES[holding.get_mode(place.id)],
            extra=format_refusal_lines(refused),
        ),
        url_for("conduct.edit_policy", place=place.code, saved=1),
    )
