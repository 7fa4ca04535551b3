"""The moderator's story: chair a meeting, sign its minutes and see its notice published.

It is set in Meilin, so that the resident's skips in Lianhua do not use up its agenda.
"""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from sqlalchemy import select

from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.rules import FORGOTTEN
from micro_projects.demo import phases
from micro_projects.demo.casting import MEILIN
from micro_projects.demo.stories.step import Step
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_

_TOTAL = 4


def describe_step(now: datetime) -> Step:
    """Return the step that the latest meeting has reached."""
    meeting = phases.find_latest_meeting(MEILIN)
    if meeting and meeting.opened_at and (meeting.ended_at or now) - meeting.opened_at >= FORGOTTEN:
        meeting = None  # another role's skip let it lapse, so the visitor has not chaired it
    prepare_url = url_for("demo.simulate", work="meeting")
    if meeting and meeting.state == "open":
        sentence = N_("邻近的梅林社区今天开会，由您主持。请组织逐项表决，然后宣布闭会。")
        return Step(1, _TOTAL, sentence, f"/sessions/{meeting.code}/chair", N_("去主持会议"))
    if meeting and meeting.state == "minutes_drafted" and minutes_actions.minutes_of(meeting).by_rotation:
        return _describe_signing(meeting)
    if meeting and (notice := _find_running_notice(meeting, now)):
        sentence = N_("纪要已签署，会议的决定已经公示，居民可以提出异议。")
        again = N_("再主持一次会议"), prepare_url
        return Step(4, _TOTAL, sentence, f"/notices/{notice.code}", N_("查看公示"), simulation=again)
    sentence = N_("您现在的身份是邻近的梅林社区召集人。请快进到下次会议，由您主持。")
    prepare = N_("快进到下次会议"), prepare_url
    return Step(1, _TOTAL, sentence, url_for("front.desk"), N_("查看您的待办"), simulation=prepare)


def list_missing_signers(meeting: CouncilSession) -> list[int]:
    """Return who has yet to sign the current text of the minutes."""
    minutes = minutes_actions.minutes_of(meeting)
    text_hash = minutes_actions.hash_minutes(minutes, session_queries.suggestions(meeting.id))
    lines = [line for line in session_queries.sign_lines(meeting.id) if line.round == minutes.round]
    signed = {line.person_id for line in lines if line.text_hash == text_hash}
    return sorted({line.person_id for line in lines} - signed)


def _describe_signing(meeting: CouncilSession) -> Step:
    url = f"/sessions/{meeting.code}/minutes"
    if meeting.chair_id in list_missing_signers(meeting):
        return Step(2, _TOTAL, N_("会议已结束，纪要已自动生成，请核对后签署。"), url, N_("去签署纪要"))
    ask = N_("请成员签署"), url_for("demo.simulate", work="signatures")
    return Step(3, _TOTAL, N_("您已签署，纪要还需轮值成员签署。"), url, N_("查看纪要"), simulation=ask)


def _find_running_notice(meeting: CouncilSession, now: datetime) -> Notice | None:
    query = select(Notice).where(
        Notice.place_id == meeting.place_id,
        Notice.kind.in_(("D2", "D3")),
        Notice.posted_at >= meeting.opened_at,
        Notice.ends_at > now,
    )
    return db.session.scalar(query.order_by(Notice.id).limit(1))
