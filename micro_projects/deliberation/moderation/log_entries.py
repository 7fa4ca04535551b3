"""Public log entries for moderation. They give the reason for hiding, but never the text, author or reporter."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.deliberation.moderation import post_queries
from micro_projects.deliberation.moderation.models import InterimHiding, ModerationReview
from micro_projects.deliberation.moderation.rules import AUTHOR, COUNTED_KINDS, MEMBER, REVIEWERS
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log.writer import disclose
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

HIDDEN = {
    "personal": N_("一条发言因公开了别人的个人信息被隐藏；写的人可以在%(until)s前申诉。"),
    "insult": N_("一条发言因辱骂、攻击他人被隐藏；写的人可以在%(until)s前申诉。"),
    "advertising": N_("一条发言因是广告或与议题无关被隐藏；写的人可以在%(until)s前申诉。"),
    "unlawful": N_("一条发言因违反法律法规被隐藏；写的人可以在%(until)s前申诉。"),
}
HIDDEN_IN_RECORD = {
    "personal": N_("%(code)s的内容因公开了别人的个人信息被隐藏；写的人可以在%(until)s前申诉。"),
    "insult": N_("%(code)s的内容因辱骂、攻击他人被隐藏；写的人可以在%(until)s前申诉。"),
    "advertising": N_("%(code)s的内容因是广告或与议题无关被隐藏；写的人可以在%(until)s前申诉。"),
    "unlawful": N_("%(code)s的内容因违反法律法规被隐藏；写的人可以在%(until)s前申诉。"),
}
SUSPENDED = N_("%(code)s有一项内容被先行隐藏，由另一个人在%(until)s前复核。")
_SUSPENDED_BY_CONCERNED = N_(
    "%(code)s的一项监督记录涉及所有可以处理的人，由被涉及的任职人员先行隐藏；作者可以略去不当语句后重新公开。"
)
RELEASED = N_("%(code)s先行隐藏的内容经复核恢复显示。")
ABRIDGED = N_("%(code)s的一项监督记录无人可以复核，由作者略去部分内容后公开。")
HOLD_OVERDUE = N_("一项等待审核的内容应在%(until)s前决定是否公开，逾期没有处理。")
RESTORED = N_("对隐藏发言的申诉成立，这条发言恢复显示。")
CONFIRMED = N_("对隐藏发言的申诉不成立，这条发言仍然隐藏。")
OVERDUE = {
    "moderator": N_("召集人应在%(until)s前处理一件对发言的举报，逾期没有处理。"),
    "affairs": N_("居务监督委员会应在%(until)s前处理一件对发言的举报或申诉，逾期没有处理。"),
    "officer": N_("街道专员应在%(until)s前处理一件对发言的举报或申诉，逾期没有处理。"),
    "district": N_("区专员应在%(until)s前处理一件对发言的举报或申诉，逾期没有处理。"),
    MEMBER: N_("议事会成员应在%(until)s前复核一项监督记录，逾期没有处理。"),
    AUTHOR: N_("作者应在%(until)s前略去监督记录中的不当内容，逾期没有处理。"),
}

assert set(OVERDUE) == set(REVIEWERS)


def hidden(review: ModerationReview, ground: str, reason: str, office: str, now: datetime) -> None:
    facts = {
        "ground": ground,
        "reason": redactable_parts.mark_user_text(reason),
        "decided_by": office,
        "appeal_until": review.due_at.isoformat(),
    }
    if review.kind in COUNTED_KINDS:
        message = build_message(HIDDEN[ground], until=review.due_at)
    else:
        message = build_message(HIDDEN_IN_RECORD[ground], code=_get_record_code(review), until=review.due_at)
    _disclose_review("conduct.hidden", message, review, facts, now)


def disclose_interim_hiding(
    review: ModerationReview, hiding: InterimHiding, *, is_concerned: bool = False
) -> None:
    """Publish that a post was hidden pending review, on which ground, and who reviews it by when."""
    facts = {
        "ground": hiding.ground,
        "reason": redactable_parts.mark_user_text(hiding.reason),
        "decided_by": hiding.office,
        "held_by": review.office,
        "until": review.due_at.isoformat(),
    }
    if is_concerned:
        message = build_message(_SUSPENDED_BY_CONCERNED, code=_get_record_code(review))
    else:
        message = build_message(SUSPENDED, code=_get_record_code(review), until=review.due_at)
    _disclose_review("conduct.suspended", message, review, facts, hiding.at)


def disclose_release(review: ModerationReview, reason: str, office: str, now: datetime) -> None:
    facts = {"reason": redactable_parts.mark_user_text(reason), "decided_by": office}
    message = build_message(RELEASED, code=_get_record_code(review))
    _disclose_review("conduct.released", message, review, facts, now)


def disclose_abridgement(review: ModerationReview, now: datetime) -> None:
    """Publish that the author, for lack of an impartial reviewer, made a post public without a passage."""
    message = build_message(ABRIDGED, code=_get_record_code(review))
    _disclose_review("conduct.released", message, review, {"decided_by": AUTHOR}, now)


def _get_record_code(review: ModerationReview) -> str:
    return post_queries.get_post(review.kind, review.said_id).code


def appeal_decided(review: ModerationReview, upheld: bool, reason: str, office: str, now: datetime) -> None:
    facts = {"upheld": upheld, "reason": redactable_parts.mark_user_text(reason), "decided_by": office}
    _disclose_review(
        "conduct.appeal_decided", build_message(RESTORED if upheld else CONFIRMED), review, facts, now
    )


def overdue(review: ModerationReview, office: str, until: datetime, now: datetime) -> None:
    facts = {
        "step": {"appealed": "appeal", "held": "hold"}.get(review.state, "report"),
        "until": until.isoformat(),
        "held_by": office,
        "passed_to": review.office if review.office != office else None,
    }
    msgid = HOLD_OVERDUE if review.state == "held" else OVERDUE[office]
    _disclose_review("conduct.overdue", build_message(msgid, until=until), review, facts, now)


def _disclose_review(
    kind: str, sentence: Sentence, review: ModerationReview, facts: dict[str, Any], now: datetime
) -> None:
    disclose(
        kind,
        sentence,
        place_id=review.place_id,
        path=review.path,
        at=now,
        facts={"review": review.token, "words": review.kind, **facts},
    )
