"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

import json
from dataclasses import replace

from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.minutes.models import Minutes, Suggestion
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.petitions.models import Petition, PetitionSignature
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.speeches.models import Speech
from micro_projects.deliberation.moderation.post_sources import (
    in_community,
    in_record,
    select_first,
)
from micro_projects.kernel.refusal import N_

_chair = select(CouncilSession.chair_id).where(CouncilSession.id == Motion.session_id).correlate(Motion)
_motion = in_record(
    N_("动议"),
    "session",
    Motion.id,
    Motion.session_id,
    func.coalesce(Motion.moved_by, _chair.scalar_subquery()),  # the chair words a reduced motion
    [Motion.text_facts],
    Motion.moved_by.is_not(None) | Motion.reduced_to.is_not(None),
    Motion.text_facts.contains('"text":'),
)
_has_minutes = exists().where(Minutes.session_id == SubjectRow.id, ~Minutes.is_withheld)
_first_signer = select_first(
    PetitionSignature.person_id, PetitionSignature.at, PetitionSignature.requirement_id == Petition.id
)

SOURCES = {
    "motion": replace(_motion, decode=lambda facts: json.loads(facts)["text"]),
    "speech": in_record(
        N_("会议发言"), "session", Speech.id, Speech.session_id, Speech.person_id, [Speech.said], _has_minutes
    ),
    "suggestion": in_record(
        N_("对纪要的修改意见"),
        "session",
        Suggestion.id,
        Suggestion.session_id,
        Suggestion.by_id,
        [Suggestion.text_told],
        _has_minutes,
        page="/minutes",
    ),
    "petition": in_community(
        N_("召开会议的要求"),
        Petition.id,
        Petition.place_id,
        _first_signer,
        [Petition.topic_told],
        page="/sessions",
    ),
    "interest": in_community(
        N_("利益申报"),
        Interest.id,
        Interest.place_id,
        Interest.person_id,
        [Interest.text_told],
        page="/council/register",
    ),
}
