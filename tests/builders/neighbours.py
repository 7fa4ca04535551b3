"""A partner, a need and two confidential cases, for tests that visit every page."""

from __future__ import annotations

from datetime import date

from micro_projects.community.people import actions as people_actions
from micro_projects.demo.founding import again
from micro_projects.kernel import base32
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.neighbourhood.exchange import actions as exchange_actions
from micro_projects.neighbourhood.exchange import need_actions
from micro_projects.neighbourhood.mediation import actions as mediation_actions
from micro_projects.neighbourhood.mediation import legal_actions, negotiation_actions
from micro_projects.neighbourhood.mediation import queries as mediation_queries
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

PARTY, OTHER, MEDIATOR, COUNSEL = "resident41", "resident45", "moderator2", "worker3"
SECRETS = ("楼上半夜拖椅子", "孩子小爱跑", "房东不退押金")
"""The confidential texts."""


def create_partner_and_need() -> None:
    """Create an active partner and a need that it has taken on."""
    district = again()
    at = now()
    today = at.astimezone(ZONE).date()
    contractor, resident = district.actor("contractor4", at), district.actor("resident30", at)
    with begin_write() as when:
        until = date(today.year + 1, today.month, 1)
        partner = exchange_actions.draft(
            district.actor("committee", at),
            district.place(),
            "莲花理发店",
            "contractor4",
            "每月上门理发",
            "莲花路 8 号",
            today,
            until,
            when,
        )
    with begin_write() as when:
        exchange_actions.sign(contractor, partner, when)
    with begin_write() as when:
        exchange_actions.offer(contractor, partner, "care", "上门理发", when)
        need = need_actions.register(resident, district.place(), "care", "妈妈下不了楼", when)
    with begin_write() as when:
        need_actions.list_(district.actor("worker1", at), need, "上门理发", "care", None, when)
    with begin_write() as when:
        need_actions.take(contractor, need, when)


def create_confidential_cases() -> None:
    """Create an ongoing mediation and a question to the legal counsel."""
    district = again()
    with begin_write() as when:
        for login, role in ((MEDIATOR, "mediator"), (COUNSEL, "counsel")):
            person = district.actor(login, when).id
            people_actions.add_role_holding(
                CLOCK_ACTOR, district.community, person, role, when.astimezone(ZONE).date(), None, when
            )
    party, other = district.actor(PARTY, now()), district.actor(OTHER, now())
    with begin_write() as when:
        case = mediation_actions.request(party, district.place(), "neighbours", SECRETS[0], when)
        code = mediation_queries.load_history(mediation_queries.case(party, case.token))[0].code
    with begin_write() as when:
        mediation_actions.answer_invitation(other, base32.grouped(code, 4), True, when)
    for participant in (party, other):
        with begin_write() as when:
            mediation_actions.answer_mediator(
                participant, mediation_queries.case(participant, case.token), True, when
            )
    with begin_write() as when:
        negotiation_actions.say(other, mediation_queries.case(other, case.token), SECRETS[1], when)
        legal_actions.ask(party, district.place(), SECRETS[2], when)
