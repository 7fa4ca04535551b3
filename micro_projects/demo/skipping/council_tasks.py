"""Waiting work of the council, from convening to signed minutes, wherever a moderator has left it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import timedelta
from functools import partial

from sqlalchemy import select

from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions import state as session_state
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.council.sessions.rules import is_too_late_to_open
from micro_projects.deliberation.council.summaries import queries as summary_queries
from micro_projects.demo import meeting
from micro_projects.demo.checking import confirm_voters
from micro_projects.demo.executing import PAUSE
from micro_projects.demo.skipping.tasks import Community, Task
from micro_projects.demo.small_ideas import SUMMARY, VENUE
from micro_projects.demo.stage import Stage
from micro_projects.demo.stories.moderator import list_missing_signers
from micro_projects.demo.visitor import Page, Stuck
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples.check_queries import find_check, find_takers
from micro_projects.web.formatting import ZONE

LONGEST_WAIT = timedelta(days=14)
"""A session that is further away is cancelled, so that its items can be heard sooner."""
MOST_STEPS = 500
_CHAIR_STEPS = (
    ("speeches", "/rule"),
    ("speeches", "/end"),
    ("speeches", "/withdraw"),
    ("motions", "/declare"),
    ("motions", "/pass-over"),
    ("motions", "/call-off"),
    ("motions", "/fall"),
    ("motions", "/call"),
    ("items", "/open"),
    ("items", "/put-off"),
    ("close", ""),
)
"""The chair's forms, by start and end of their URL. The first that the page offers is the next step."""
_CHAIR_FIELDS = {
    "call": {"form": "open"},
    "rule": {"ruling": "not_sustained", "reason": "程序没有问题，会议继续。"},
}


def plan_sessions(community: Community) -> Iterator[Task]:
    """Take each unfinished session a step further."""
    stage = community.stage
    now = community.now
    unfinished = CouncilSession.state.in_(("convened", "checking_in", "open", "minutes_drafted"))
    for session in community.list_rows(CouncilSession, unfinished):
        code = session.code
        if session.state == "minutes_drafted":
            yield from _plan_minutes(community, session)
        elif session.state == "open":
            items = db.session.scalars(select(AgendaItem).filter_by(session_id=session.id))
            put_off = [item.number for item in items if _can_wait(community, item.purpose, item.subject_id)]
            yield Task(code, partial(_chair_session, stage, code, put_off))
        elif session.starts_at > now + LONGEST_WAIT:
            yield community.plan_form(
                code, "moderator", f"/sessions/{code}", "/cancel", reason="提前另行召开。"
            )
        elif community.wait_for(session.starts_at) and not is_too_late_to_open(now, session.starts_at):
            yield Task(code, partial(_open_session, stage, code))


def _can_wait(community: Community, purpose: str, subject_id: int | None) -> bool:
    """Return whether a motion has no deadline and would start work that the followed proposal does not need."""
    if purpose == "proposal.advance":
        return community.is_aside(db.session.get_one(Proposal, subject_id))
    if purpose == "result.adopt" and community.is_aside(db.session.get_one(Round, subject_id)):
        return not community.wait_for(community.ends_at)
    return False


def plan_vote_checks(community: Community) -> Iterator[Task]:
    """Make the calls on which a counted vote waits."""
    for round_ in community.list_rows(Round, Round.state == "counted"):
        if (check := find_check(round_)) and find_takers(round_, check, community.now):
            yield Task(round_.code, partial(confirm_voters, community.stage.app, round_.code))


def plan_adoption(community: Community) -> Iterator[Task]:
    """Have another community's council adopt its vote before the story ends, or the batch would be stalled."""
    if community.wait_for(community.ends_at) and community.list_rows(Proposal, Proposal.state == "selected"):
        for task in (*plan_sessions(community), *plan_convening(community)):
            community.wait_for(community.now + PAUSE)
            yield task


def plan_summaries(community: Community) -> Iterator[Task]:
    """Summarise each open discussion once nothing in it merely needs more time."""
    for batch in community.list_rows(Cycle, Cycle.state == "open"):
        rows = summary_queries.list_open_proposals(batch, community.now)
        for row in rows:
            community.wait_for(row.ends_at)
        statuses = {row.status for row in rows}
        if "ready" not in statuses or statuses & {"notice", "running", "question", "no_opinion"}:
            continue
        writers = summary_queries.load_writers(batch, rows, community.now)
        person_ids = [*sorted(writers.council.moderator_ids), *sorted(writers.council.member_ids)]
        covered = {person_id: len(writers.select_for(person_id, rows)) for person_id in person_ids}
        login = community.get_login(max(covered, key=covered.__getitem__))
        url = "/c/{place}/{year}/summary".format(**batch.url_args)
        yield community.plan_form(batch.code, login, url, "/summary", text=SUMMARY)


def plan_convening(community: Community) -> Iterator[Task]:
    """Convene the council if a motion is on no agenda."""
    if any(
        motion.is_ready_by(community.now) and not _can_wait(community, motion.purpose, motion.due.subject.id)
        for motion in convening_actions.due_motions(community.place_id, community.now)
    ):
        place = community.stage.cast.code
        day = community.now.astimezone(ZONE) + timedelta(
            days=cycle_queries.ruleset_of(community.place_id).convene_days + 1
        )
        yield community.plan_form(
            place, "moderator", f"/c/{place}/sessions/new", starts_at=f"{day:%Y-%m-%d}T09:00", venue=VENUE
        )


def _check_in(stage: Stage, code: str) -> Page:
    """Check in every absent member, and return the chair's page."""
    moderator = stage.by("moderator")
    url = f"/sessions/{code}"
    page = moderator.get(f"{url}/chair")
    if action := meeting.first(page, f"{url}/begin", ""):
        page = moderator.send(page, action)
    if action := meeting.first(page, f"{url}/attendance", ""):
        page = moderator.send(page, action, member=page.form(action).choices["member"], channel="in_person")
    return page


def _open_session(stage: Stage, code: str) -> None:
    """Check the members in and open the session."""
    stage.by("moderator").send(_check_in(stage, code), f"/sessions/{code}/open")


def _chair_session(stage: Stage, code: str, put_off: Sequence[int]) -> None:
    """Decide the rest of the agenda, except the items with these numbers, and close the session."""
    moderator = stage.by("moderator")
    url = f"/sessions/{code}"
    page = _check_in(stage, code)
    steps = [*((f"items/{number}/", "/put-off") for number in put_off), *_CHAIR_STEPS]
    for _ in range(MOST_STEPS):
        if votes := _choose_votes(stage, code):
            page = moderator.send(page, "/votes", member=votes[0], choice=votes[1])
            continue
        offered = (meeting.first(page, f"{url}/{start}", end) for start, end in steps)
        action = next(filter(None, offered), None)
        if action is None:
            stage.step("P8", "议事会逐项表决", url)
            return
        if action.endswith("/call"):
            stage.spend_minutes(14)
        page = moderator.send(page, action, None, **_CHAIR_FIELDS.get(action.rpartition("/")[2], {}))
    raise Stuck(f"{url}: the agenda does not end")


def _choose_votes(stage: Stage, code: str) -> tuple[list[str], str] | None:
    """Return the members whose votes the chair can record now, and their choice."""
    with stage.app.app_context():
        hall = session_state.load_session_state(session_queries.session(code))
        motion = hall.voting
        if motion is None or motion.form == "secret":
            return None
        called = filter(None, [hall.turn(motion)]) if motion.form == "roll_call" else hall.voters(motion)
        tokens = [
            member.token
            for member in called
            if member.person_id not in hall.voted(motion) and hall.here[member.person_id].channel != "online"
        ]
        choice = "no" if hall.item_of(motion).purpose == "project.terminate" else "yes"
        if not hall.voted(motion) and (doubters := motion.id % 4) and len(tokens) >= meeting.PRESENT:
            return tokens[-doubters:], "no" if doubters % 2 else "abstain"
    return (tokens, choice) if tokens else None


def _plan_minutes(community: Community, session: CouncilSession) -> Iterator[Task]:
    """Draw the signers and collect their signatures."""
    code = session.code
    minutes = minutes_actions.minutes_of(session)
    url = f"/sessions/{code}/minutes"
    corrections = session_queries.suggestions(session.id)
    lines = [line for line in session_queries.sign_lines(session.id) if line.round == minutes.round]
    if any(correction.row.state == "open" for correction in corrections):
        return  # the scheduler finalises disputed minutes, with a reservation
    if minutes.lot_id is None and len(lines) == 1:
        yield community.plan_form(code, "moderator", url, "/lot")
    elif len(lines) > 1:
        for person_id in list_missing_signers(session):
            yield community.plan_form(code, community.get_login(person_id), url, "/sign")
