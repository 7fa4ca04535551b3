"""Commands to register a session that was already held, with its paper notice, and to put that entry right."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening.agenda_additions import items_of
from micro_projects.deliberation.council.convening.obstacles import USUAL_LENGTH
from micro_projects.deliberation.council.live import state_updates
from micro_projects.deliberation.council.paper_notices import confirming, rules
from micro_projects.deliberation.council.paper_notices.rules import PaperNotice
from micro_projects.deliberation.council.paper_records import departures, timing_rules
from micro_projects.deliberation.council.paper_records.timing_queries import load_readiness
from micro_projects.deliberation.council.recusals.actions import find_all_recusals
from micro_projects.deliberation.council.seats.member_queries import members_of
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.i18n.messages import build_message

_REGISTERED = N_(
    "补录：居民议事会会议%(session)s于%(noticed)s以纸面方式通知，%(at)s在%(venue)s召开，议程共%(items)d项；"
    "会议记录经另一位到会成员确认后生效。"
)
_SAME_DAY = N_("当天已有会议%(session)s。如是同一次会议，请到该会议的页面补录，不要重复登记。")
_WILL_BE_MARKED = N_("记录确认后，这一情况将公开标注，表决仍然有效。")


def register_meeting(
    by: Actor,
    place: Place,
    notice: PaperNotice,
    scan: StoredUpload,
    now: datetime,
    *,
    keys: Collection[str] = (),
    topics: Sequence[str] = (),
    committee: bool = False,
) -> CouncilSession:
    """Create and publish a session that awaits its record. `keys` name the due motions that it voted on."""
    permit(by, "session.enter_record", place.id, place.path)
    _check_notice(place.id, notice, now, typed_at=now)
    held_on = notice.starts_at.astimezone(ZONE).date()
    board = committee_limits.require_committee(place, held_on) if committee else None
    due = _pick_motions(place.id, keys, now)
    require(due or topics, rules.NOTHING_DISCUSSED)
    if other_code := queries.find_code_on(place.id, held_on):
        slips.warn(build_message(_SAME_DAY, session=other_code))
    ruleset = cycle_queries.ruleset_of(place.id)
    session = convening_actions.create_session(
        by,
        place,
        ruleset,
        due,
        now,
        kind="ordinary",
        form="committee" if board else "council",
        committee_id=board.row.id if board else None,
        starts_at=notice.starts_at,
        venue=notice.venue,
        online="",
        announced_on=notice.announced_on,
        notice_days=ruleset.convene_days,
    )
    _publish_notice(by, session, scan, convening_actions.add_items(session, due, topics, now), now)
    return session


def replace_notice(
    by: Actor,
    session: CouncilSession,
    notice: PaperNotice,
    scan: StoredUpload | None,
    now: datetime,
    *,
    keys: Collection[str] = (),
    topics: Sequence[str] = (),
) -> None:
    """Publish the entry again with other values or further items, until its record is confirmed."""
    permit(by, "session.enter_record", session.place_id, session.path)
    require(session.awaits_paper_record, rules.NOT_REPLACEABLE)
    _check_notice(session.place_id, notice, now, typed_at=session.convened_at)
    session.starts_at, session.venue, session.announced_on = (
        notice.starts_at,
        notice.venue,
        notice.announced_on,
    )
    committee_limits.require_runs(session, queries.day_of(session))
    due = _pick_motions(session.place_id, keys, now)
    added = convening_actions.add_items(session, due, topics, now, after=len(items_of(session)))
    _publish_notice(by, session, scan, added, now)


def _check_notice(place_id: int, notice: PaperNotice, now: datetime, *, typed_at: datetime) -> None:
    held_on = notice.starts_at.astimezone(ZONE).date()
    require(notice.starts_at < min(now, typed_at), rules.NOT_YET_HELD)
    require(typed_at.astimezone(ZONE).date() - held_on <= rules.TIME_TO_REGISTER, rules.TOO_LATE)
    rules.check_notice_day(notice.announced_on, held_on)
    require(queries.members(place_id, held_on), rules.NO_COUNCIL_THEN)


def _pick_motions(place_id: int, keys: Collection[str], now: datetime) -> list[convening_actions.DueMotion]:
    picked = [motion for motion in convening_actions.due_motions(place_id, now) if motion.key in keys]
    require(len(picked) == len(set(keys)), rules.NOT_DUE)
    return picked


def _publish_notice(
    by: Actor, session: CouncilSession, scan: StoredUpload | None, added: Sequence[AgendaItem], now: datetime
) -> None:
    confirming.require_same_council(session, now)
    _require_votes_possible(session, added, now)
    if scan:
        session.notice_scan_id = _attach_scan(by, session, scan, now).id
    find_all_recusals(session, added, now)
    items = items_of(session)
    audit_trail.write_audit_entry(by, "session.register_notice", session.ref, now, items=len(items))
    days = confirming.describe_days(session, session.starts_at)
    facts = convening_actions.called_facts(session, items, len(members_of(session))) | {
        "happened_on": str(session.announced_on),
        "document": db.session.get_one(File, session.notice_scan_id).sha256.hex(),
    }
    message = build_message(_REGISTERED, **days, venue=session.venue, items=len(items))
    disclose_about(session, "session.called", message, now, facts)
    if mark := confirming.describe_short_notice(session, session.starts_at):
        slips.warn(mark, build_message(_WILL_BE_MARKED))
    state_updates.publish(session, now)


def _require_votes_possible(session: CouncilSession, items: Sequence[AgendaItem], now: datetime) -> None:
    """Refuse now, before anything is public, a vote that the record would refuse for good."""
    times = timing_rules.MeetingTimes(
        announced_at=now, started_at=session.starts_at, ended_at=min(now, session.starts_at + USUAL_LENGTH)
    )
    agenda = load_readiness(items)
    for item in items:
        try:
            departures.require_due(session, item, agenda.get(item), times, now, is_lost=True)
        except Refused as refused:
            if refused.refusal in timing_rules.WAITS:
                continue
            is_on_notice = refused.refusal is timing_rules.NOTICE_RUNNING
            way_on = rules.UNTICK_UNTIL_NOTICE_ENDS if is_on_notice else rules.UNTICK
            raise Refused(
                replace(refused.refusal, next=way_on), **refused.facts, subject_code=item.subject_code
            ) from refused


def _attach_scan(by: Actor, session: CouncilSession, scan: StoredUpload, now: datetime) -> File:
    """Store it privately: a screenshot of a group chat shows names."""
    with force_chinese():
        title = _("会议%(code)s的纸面通知", code=session.code)
    return attach_file(by, scan, session.ref, session.place_id, session.path, title, now, public=False)
