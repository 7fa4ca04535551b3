"""Support, comment and propose for a visitor who is still applying: offered now, carried out on confirmation."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import datetime
from functools import partial

from flask import url_for
from flask_babel import gettext as _

from micro_projects.assisted_service.pending_forms import PendingComment, PendingProposal
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.hookspecs import Intent
from micro_projects.community.people.requests.join_models import PendingAction
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion import rules as discussion_rules
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, Text
from micro_projects.web.forms import Form
from micro_projects.web.i18n.messages import build_message

_NOT_SUPPORTED = N_("您的身份已确认，但申请时的附议未能计入，可能是附议已截止或提案已修改。请打开提案查看。")
_NOT_POSTED = N_("您的身份已确认，但申请时填写的内容未能提交，可能是已过期限或超出次数。原文：%(text)s")
_LEFT_AS_DRAFT = N_("您的身份已确认，但申请时填写的提案未能提交，已存为草稿。请打开查看。")


def describe_intent(kind: str, code: str, now: datetime) -> Intent | None:
    """Return what the joining form offers for a proposal's or community's code; None if that is not possible now."""
    try:
        return _describe_proposing(code, now) if kind == "propose" else _describe_response(kind, code, now)
    except Refused:
        return None


def _describe_proposing(community_code: str, now: datetime) -> Intent | None:
    community = place_queries.community(community_code)
    cycle = cycle_queries.find_for_new_proposal(community.id, now)
    if cycle is None:
        return None
    proposal_actions.require_opened(cycle)
    return Intent(
        kind="propose",
        place_id=community.id,
        subject_id=cycle.id,
        version=0,
        heading=_("我要提案"),
        url=url_for("front.show_me"),
        due_at=cycle_queries.phases(cycle.id)["proposing"].ends_at,
        form=PendingProposal(community.id),
    )


def _describe_response(kind: str, code: str, now: datetime) -> Intent | None:
    proposal = proposal_queries.by_code(code)
    require(discussion_rules.may_comment(proposal.state), proposal_rules.NO_PROPOSAL)
    cycle = proposal_queries.cycle_of(proposal)
    if kind == "support":
        proposal_actions.require_open_to_support(proposal, cycle, now)
    elif kind != "comment":
        return None
    is_collecting = kind == "support" and proposal.state == "submitted"
    voting = cycle_queries.phases(cycle.id).get("voting")
    ballot_at = voting.starts_at if voting else None
    return Intent(
        kind=kind,
        place_id=proposal.place_id,
        subject_id=proposal.id,
        version=proposal.version,
        heading=_name_response(kind, proposal.title),
        url=url_for("proposals.proposal", code=proposal.code),
        due_at=proposal_queries.seconding_until(cycle) if is_collecting else ballot_at,
        form=Form() if kind == "support" else PendingComment(),
    )


def _name_response(kind: str, title: str) -> str:
    return str(
        _("附议《%(title)s》", title=title) if kind == "support" else _("评论《%(title)s》", title=title)
    )


def name_pending_action(pending: PendingAction) -> str:
    """Return what waits, in a few words for its applicant."""
    if pending.kind == "propose":
        return str(_("提交提案"))
    return _name_response(pending.kind, proposal_queries.by_id(pending.subject_id).title)


def carry_out_intent(by: Actor, pending: PendingAction, words: Mapping[str, str], now: datetime) -> bool:
    """Take the ordinary action as the confirmed resident, and return whether it worked. If not, tell them."""
    if pending.kind == "propose":
        return _propose(by, pending, words, now)
    proposal = proposal_queries.by_id(pending.subject_id)
    if pending.kind == "comment":
        is_done = try_action(partial(comment_actions.comment, by, proposal, "", words["text"], now))
        message = build_message(_NOT_POSTED, text=words["text"])
    elif by.id in seconding_queries.seconders(proposal.id):
        return False
    else:
        is_unchanged = proposal.version == pending.version
        is_done = is_unchanged and try_action(partial(proposal_actions.second, by, proposal, now))
        message = build_message(_NOT_SUPPORTED)
    if not is_done:
        send_notification([by.id], message, url_for("proposals.proposal", code=proposal.code), now)
    return is_done


def _propose(by: Actor, pending: PendingAction, words: Mapping[str, str], now: datetime) -> bool:
    """Submit the proposal to the batch or, after its period, to the pool. Failing that, keep it as a draft."""
    text = Text(**{name: words.get(name, "") for name in FIELD_SPECS}, kind="", estimate=ZERO)
    cycle = cycle_queries.by_id(pending.subject_id)
    try:  # its checks come before its writes
        proposal = proposal_actions.draft(by, cycle, text, now)
    except Refused:
        message = build_message(_NOT_POSTED, text="\n".join(filter(None, map(words.get, FIELD_SPECS))))
        send_notification([by.id], message, url_for("front.show_me"), now)
        return False
    proposal_actions.show_similar(by, proposal, now)
    if try_action(partial(proposal_actions.submit, by, proposal, now, may_wait=True)):
        return True
    draft_url = url_for("proposals.proposal", code=proposal.code)
    send_notification([by.id], build_message(_LEFT_AS_DRAFT), draft_url, now)
    return False


def try_action(action: Callable[[], object]) -> bool:
    """Take an action and return whether it worked. A refused one leaves nothing, and the transaction goes on."""
    try:
        with db.session.begin_nested():
            action()
    except Refused:
        db.session.expire_all()  # state transitions bypass the ORM's change tracking
        return False
    return True
