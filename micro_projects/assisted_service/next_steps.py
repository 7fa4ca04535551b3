"""The next step of residents' requests that await an identity check at the counter."""

from __future__ import annotations

from flask_babel import gettext as _

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.rules import LAPSES
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_

CHECK = N_("%(number)s 位居民等您核对身份（开通账号、重设密码、改姓名或住址）")
STAGE = N_("等待核对身份")


def list_steps(scope: Scope) -> list[NextStep]:
    """Return one step for each community's queue of requests."""
    roles = get_roles("people.decide_request")
    if scope.viewer and not scope.viewer.roles & roles.union(leave_rules.APPOINTERS):
        return []
    place_ids = {path.split("/")[-2]: place_id for place_id, path in scope.paths.items()}
    return [
        NextStep(
            "account_request.decide",
            OpenRecord(
                kind="account_request",
                code=backlog.code,
                title=_("居民的账号和登记申请"),
                stage=STAGE,
                place_id=place_ids[backlog.code],
                page=Link("people.person_requests", {"place": backlog.code}),
                confidential=True,
            ),
            CHECK,
            facts={"number": backlog.number, "place": backlog.name},
            roles=roles,
            people=scope.find_people(roles, place_ids[backlog.code]),
            due=backlog.since + LAPSES,
        )
        for backlog in request_queries.list_backlogs([""])
        if backlog.code in place_ids
    ]
