"""The next steps of mediations and legal questions. Only its participants learn that a mediation exists."""

from __future__ import annotations

from flask_babel import gettext as _
from sqlalchemy import exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.neighbourhood.mediation import queries, rules, sealing
from micro_projects.neighbourhood.mediation.models import LegalQuestion, Mediation, MediationPart

label_task("mediation.mediate", NC_("task", "调解纠纷"), Button.OPEN, detail="")
label_task("mediation.decide", NC_("task", "答复调解事项"), Button.ANSWER, detail="")
label_task("legal.answer", NC_("task", "答复法律咨询"), Button.ANSWER, detail="")


def list_mediation_steps(scope: Scope) -> list[NextStep]:
    """Return the viewer's own steps. A case cannot get stuck: each state expires, and mediators are replaced."""
    if scope.viewer is None:
        return []
    other = aliased(MediationPart)
    is_online = exists().where(other.mediation_id == Mediation.id, other.part == "other")
    query = (
        select(Mediation, MediationPart, is_online)
        .join(MediationPart, MediationPart.mediation_id == Mediation.id)
        .where(MediationPart.who == sealing.hash_person_id(scope.viewer.id), Mediation.ended_at.is_(None))
    )
    steps = []
    for case, part, online in db.session.execute(query):
        if rules.has_turn(case.state, part.part, has_answered=part.said is not None, is_in_person=not online):
            page = Link("neighbourhood.mediation_case", {"token": case.token})
            mediates = part.part == "mediator"
            # A party may live in another community.
            place_id = case.place_id if case.place_id in scope.paths else min(scope.paths)
            steps.append(
                NextStep(
                    "mediation.mediate" if mediates else "mediation.decide",
                    OpenRecord(
                        kind="mediation",
                        code=case.token,
                        title=_("人民调解"),
                        stage=rules.STATES[case.state],
                        place_id=place_id,
                        page=page,
                        confidential=True,
                    ),
                    N_("人民调解：由您调解") if mediates else N_("人民调解：待您答复"),
                    roles=frozenset({"mediator" if mediates else "party"}),
                    people=frozenset({scope.viewer.id}),
                    due=case.due_at,
                )
            )
    return steps


def list_legal_steps(scope: Scope) -> list[NextStep]:
    """Return the counsel's answer to each open question or, without a counsel, an appointment as its remedy."""
    if scope.viewer is not None and not scope.viewer.holdings:
        return []
    query = select(LegalQuestion, Place.code).join(Place, Place.id == LegalQuestion.place_id)
    query = query.where(
        LegalQuestion.answered_at.is_(None), LegalQuestion.key.is_not(None), Place.id.in_(scope.place_ids)
    )
    rows = [row for row in db.session.execute(query) if not sealing.is_lost(row[0].key)]
    if not rows:
        return []
    steps = []
    calendar = place_queries.calendar()
    appointers = get_roles("people.give_role")
    for question, place_code in rows:
        place_id = question.place_id
        content = sealing.opened(question.key, question.question)
        overview = Link("neighbourhood.mediation", {"place": place_code})
        steps.append(
            NextStep(
                "legal.answer",
                OpenRecord(
                    kind="legal",
                    code=f"{place_code}-L{question.id}",
                    title=_("法律咨询"),
                    stage=N_("待法律顾问答复"),
                    place_id=place_id,
                    page=overview,
                    confidential=True,
                ),
                N_("答复居民的法律问题"),
                Link("neighbourhood.legal_question", {"token": question.token}),
                roles=queries.COUNSEL,
                people=scope.find_people(
                    queries.COUNSEL, place_id, excluding=queries.list_barred_counsel(content)
                ),
                due=add_working_days(
                    question.followed_up_at or question.asked_at, rules.ANSWER_DAYS, calendar
                ),
                remedy=Remedy(
                    N_("登记一位法律顾问"),
                    Link("people.place_roles", {"place": place_code}),
                    appointers,
                    scope.find_people(appointers, place_id),
                ),
            )
        )
    return steps
