"""Commands to close an open discussion with a summary, or to ask for a deliberation session instead."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.summaries import notifications, queries, rules
from micro_projects.deliberation.council.summaries.models import DeliberationRequest, DiscussionSummary
from micro_projects.deliberation.discussion import council_actions
from micro_projects.deliberation.discussion.contributions import clean_contribution
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal.transitions import transition_each
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

D2_TEXT = N_(
    "商议公开：%(year)d年度有%(count)d件提案经公开讨论后交付表决，商议小结、文本、价格和意见附后。"
    "公示期内，对其中任何一件、对小结或对程序，都可以提出异议。"
)


def publish_summary(by: Actor, cycle: Cycle, text: str, now: datetime) -> Notice:
    """Publish notice D2 (P8-P9). The writer cannot choose among proposals: only a vote rejects one."""
    permit(by, "deliberation.summarise", cycle.place_id, cycle.path)
    rows = queries.list_open_proposals(cycle, now)
    require(rows, rules.NOT_OPEN)
    require(any(row.status == "ready" for row in rows), rules.NOT_READY)
    writers = queries.load_writers(cycle, rows, now)
    proposals = [row.proposal for row in writers.select_for(by.id, rows)]
    require(proposals, rules.NOT_YOUR_TURN)
    text = clean_contribution(text, rules.LONGEST_SUMMARY)
    if text == rules.NO_COMMENTS:
        require(not queries.has_views([proposal.id for proposal in proposals]), rules.HAS_COMMENTS)
    transition_each(proposals, "advance", by=by, at=now)
    facts = council_actions.disclosed_facts([proposal.id for proposal in proposals])
    notice = post_notice(
        by,
        "D2",
        cycle.subject,
        [proposal.ref for proposal in proposals],
        build_message(D2_TEXT, year=cycle.year, count=len(proposals)),
        now,
        facts={
            "discussion_summary": mark_user_text(text),
            "summarised_by": mark_person_name(people_queries.names([by.id])[by.id]),
            "proposals": [facts[proposal.id] for proposal in proposals],
        },
        supersedes=council_actions.find_superseded_notice(proposals),
        simplified=True,
    )
    db.session.add(DiscussionSummary(notice_id=notice.id, by_id=by.id))
    audit_trail.write_audit_entry(by, "deliberation.summarise", cycle.ref, now, notice=notice.code)
    colleagues = (writers.council.moderator_ids | writers.council.member_ids) - {by.id}
    notifications.send_about_cycle(colleagues, notifications.PUBLISHED, cycle, now)
    return notice


def request_session(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Ask for a deliberation session. The moderator's request, or that of a third of the members, is binding."""
    permit(by, "deliberation.request_session", cycle.place_id, cycle.path)
    rows = [row for row in queries.list_open_proposals(cycle, now) if row.status != "missed"]
    require(rows, rules.NOT_OPEN)
    council = queries.load_council(cycle, now)
    earlier_ids = queries.list_requester_ids(cycle.id)
    requests = len((earlier_ids | {by.id}) & council.member_ids)
    is_moderator = by.id in council.moderator_ids
    is_binding = is_moderator or requests >= rules.count_requests_needed(len(council.member_ids))
    if by.id in earlier_ids:
        require(is_binding, rules.ALREADY_REQUESTED)  # the council may have shrunk since
    else:
        db.session.add(DeliberationRequest(cycle_id=cycle.id, person_id=by.id, at=now))
    audit_trail.write_audit_entry(by, "deliberation.request_session", cycle.ref, now)
    colleagues = (council.moderator_ids | council.member_ids) - {by.id}
    if is_binding:
        cycle.deliberation_requested_at = now
        author_ids = {row.proposal.author_id for row in rows}
        notifications.send_about_cycle(colleagues | author_ids, notifications.SESSION_REQUIRED, cycle, now)
        disclose_about(
            cycle,
            "deliberation.session_required",
            build_message(notifications.SESSION_REQUIRED, cycle=cycle.code),
            at=now,
            facts={"cycle": cycle.code, "required_by": "moderator" if is_moderator else "members"},
        )
    elif not earlier_ids:
        notifications.send_about_cycle(colleagues, notifications.REQUESTED, cycle, now)
