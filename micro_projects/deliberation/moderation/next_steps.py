"""The next steps of reported, held and hidden posts, and of appeals against hiding them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from flask_babel import gettext as _
from sqlalchemy import Executable, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import (
    assign_step,
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.moderation import review_queries, rules
from micro_projects.deliberation.moderation.models import (
    InterimHiding,
    ModerationDecision,
    ModerationReview,
    Report,
)
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

DECIDE = {
    "open": N_("处理被举报的发言"),
    "held": N_("审核待公开的内容"),
    "suspended": N_("复核先行隐藏的内容"),
    "appealed": N_("处理发言被隐藏后的申诉"),
}
ABRIDGE = N_("略去不当内容后公开")

label_task("review.abridge", NC_("task", "删减后公开"), Button.EDIT)
label_task("review.decide", NC_("task", "审核居民发言"), Button.DECIDE)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return each undecided review, for those of its office who neither wrote, reported nor hid the text."""
    if not involves_viewer(scope, *rules.REVIEWERS, "auditor", "supervisor"):
        return []
    involved_ids: dict[ModerationReview, set[int]] = defaultdict(set)
    reporter_ids: dict[ModerationReview, set[int]] = defaultdict(set)
    proposal_codes = {}
    for review, code, reporter_id, *decider_ids in db.session.execute(*_select_reviews(scope.place_ids)):
        involved_ids[review] |= {review.author_id, *decider_ids}
        reporter_ids[review].add(reporter_id)
        proposal_codes[review] = code
    steps = []
    for review, barred_ids in involved_ids.items():
        # On a board, a name missing from the office's holders would give a reporter away.
        excluded_ids = barred_ids | (reporter_ids[review] & {scope.viewer.id} if scope.viewer else set())
        office = review.office
        record = _build_record(review, proposal_codes[review])
        if review.kind in rules.OVERSIGHT_KINDS and review.state != "held":
            deciders = review_queries.load_deciders(review, scope.now)
            office = deciders.resolve_role(office)
            excluded_ids |= deciders.concerned | (deciders.apart - reporter_ids[review])
        if office == rules.AUTHOR:
            people = scope.filter_available({review.author_id})
            roles = frozenset({"post_author"})
            steps.append(
                NextStep("review.abridge", record, ABRIDGE, roles=roles, people=people, due=review.due_at)
            )
            continue
        if office == rules.CHAIN[-1]:  # it cannot move on, so recusal must show as a need for a substitute
            recused_ids = review_queries.load_deciders(review, scope.now).apart
            has_other = scope.find_people({office}, review.place_id, excluding=recused_ids)
            excluded_ids |= recused_ids - reporter_ids[review] if has_other else recused_ids
        if scope.assumed:
            excluded_ids |= _find_recused_candidates(review, scope) - reporter_ids[review]
        steps.append(
            assign_step(
                scope,
                record,
                {office},
                "review.decide",
                DECIDE[review.state],
                excluding=excluded_ids,
                due=review.due_at,
            )
        )
    return steps


def _find_recused_candidates(review: ModerationReview, scope: Scope) -> set[int]:
    """Return the possible substitutes who could not decide a review once they were named."""
    recused_ids = review_queries.load_deciders(review, scope.now).apart
    content = review_queries.get_contribution_text(review.kind, review.said_id)
    text = review_queries.with_earlier_texts(review, content).text
    return {
        actor.id
        for actor in scope.assumed
        if actor.id in recused_ids or rules.mentions_any_name(text, [actor.name])
    }


def _build_record(review: ModerationReview, proposal_code: str | None) -> OpenRecord:
    """Return a review's record. A mere report stays confidential; that a post is out of view is public."""
    label = _(POST_SOURCES[review.kind].label)
    return OpenRecord(
        kind="review",
        code=review.token,
        title=f"{label} {proposal_code}" if proposal_code else label,
        stage=N_("先审后发") if review.state == "held" else N_("举报处理"),
        place_id=review.place_id,
        page=Link("conduct.review", {"token": review.token}),
        confidential=review.state == "open",
    )


@built_once
def _select_reviews(place_ids: Sequence[int]) -> Executable:
    is_its_proposal = (ModerationReview.kind == "proposal") & (SubjectRow.id == ModerationReview.said_id)
    return (
        select(
            ModerationReview,
            SubjectRow.code,
            Report.reporter_id,
            ModerationDecision.by_id,
            InterimHiding.by_id,
        )
        .outerjoin_from(ModerationReview, Report, Report.review_id == ModerationReview.id)
        .outerjoin(ModerationDecision, ModerationDecision.review_id == ModerationReview.id)
        .outerjoin(InterimHiding, InterimHiding.review_id == ModerationReview.id)
        .outerjoin(SubjectRow, is_its_proposal)
        .where(ModerationReview.place_id.in_(place_ids), ModerationReview.state.in_(tuple(DECIDE)))
        .order_by(ModerationReview.due_at, ModerationReview.id)
    )
