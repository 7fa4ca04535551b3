"""Public log entries for service requests. They hold codes, roles and dates, never the text people wrote."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE, OFFICES
from micro_projects.web.i18n.messages import Sentence, build_message

OPENED = {
    "concern": N_("居民对项目%(about)s反映了一个问题，编号%(matter)s，须在%(due)s前答复。"),
    "defect": N_("居民反映项目%(about)s在质保期内有问题，编号%(matter)s，须在%(due)s前答复。"),
    "unsolved": N_("居民评价说项目%(about)s没有解决问题，重新办理，编号%(matter)s，须在%(due)s前答复。"),
    "trouble": N_("居民反映了一件身边的事，编号%(matter)s，已经分派，须在%(due)s前答复。"),
    "signal": N_("几位居民在同一片反映同一类事，合成%(matter)s一起处置，须在%(due)s前答复。"),
}
ANSWERED = N_("居民反映的%(matter)s已经答复；解决没有解决，由反映人说。")
REOPENED = N_("反映人说%(matter)s没有解决，重新办理，须在%(due)s前再次答复。")
CLOSED = {
    "closed": N_("反映人说%(matter)s解决了，办理结束。"),
    "silent": N_("%(matter)s已经答复，两次询问后，未登记反映人的回复；办理结束。"),
    "failed": N_("%(matter)s重新办理两次，反映人说还是没有解决；办理结束。"),
    "joined": N_("%(matter)s和%(other)s是同一件事，并在一起办理。"),
    "built": N_("%(matter)s要花钱，转成的提案%(proposal)s由居民选上，已经立项。"),
}
BUILT_BY_COUNCIL = N_("%(matter)s要花钱，转成的提案%(proposal)s由居民议事会表决选上，已经立项。")
BUILT_BY_OFFICE = N_("%(matter)s要花钱，转成的提案%(proposal)s由街道代议事会决定入选，已经立项。")
ORDERED = N_("%(matter)s等不到投票，街道已经按应急立项，编号%(proposal)s。")
COSTLY = N_("%(matter)s要花钱，负责的单位办不了；%(due)s前谁都可以把它转为提案。")
COSTLY_WHILE = N_("%(matter)s要花钱，负责的单位办不了；%(due)s前，只要在征集提案期间，谁都可以把它转为提案。")
PROPOSED = N_("%(matter)s转成了提案，由居民商议和投票决定办不办。")
PROPOSED_TO_COUNCIL = N_("%(matter)s转成了提案，经过商议，由居民议事会表决办不办。")
RESUMED = N_("%(matter)s没有办成项目，继续按反映办理，须在%(due)s前答复。")
OVERDUE = {
    "grid": N_("网格员应在%(due)s前答复居民反映的%(matter)s，到期尚无答复记录。"),
    "contractor": N_("承接单位应在%(due)s前答复居民反映的%(matter)s，到期尚无答复记录。"),
    "worker": N_("社区工作者应在%(due)s前答复居民反映的%(matter)s，到期尚无答复记录。"),
    "affairs": N_("居务监督委员会应在%(due)s前答复居民反映的%(matter)s，到期尚无答复记录。"),
    "officer": N_("街道专员应在%(due)s前答复居民反映的%(matter)s，到期尚无答复记录。"),
    "district": N_("区专员应在%(due)s前答复居民反映的%(matter)s，到期尚无答复记录。"),
}
assert set(OVERDUE) == set(OFFICES)
assert set(CLOSED) == MACHINE.finals


def opened(matter: ServiceRequest, now: datetime, found_on: date | None = None) -> None:
    params = {"about": matter.about_code} if matter.about_id else {}
    message = build_message(OPENED[matter.kind], **params, matter=matter.code, due=matter.due_at)
    project = {"project": matter.about_code} if matter.about_id else {}
    found = {"happened_on": found_on.isoformat()} if found_on else {}
    _disclose_request(
        "matter.opened", matter, message, now, **project, **found, until=_format_deadline(matter)
    )


def answered(matter: ServiceRequest, now: datetime, done_on: date | None = None) -> None:
    facts = {"done_on": done_on.isoformat()} if done_on else {}
    _disclose_request("matter.answered", matter, build_message(ANSWERED, matter=matter.code), now, **facts)


def reopened(matter: ServiceRequest, now: datetime) -> None:
    message = build_message(REOPENED, matter=matter.code, due=matter.due_at)
    _disclose_request(
        "matter.reopened", matter, message, now, until=_format_deadline(matter), reopened=matter.reopened
    )


def closed(matter: ServiceRequest, now: datetime, other: str = "") -> None:
    """Log publicly how a service request ended; `other` is the code of the request it was merged into."""
    params = {"other": other} if other else {}
    message = build_message(CLOSED[matter.state], matter=matter.code, **params)
    _disclose_request("matter.closed", matter, message, now, state=matter.state, joined_to=other or None)


def costly(matter: ServiceRequest, now: datetime, *, throughout: bool = True) -> None:
    """Publish the need for funding; `throughout` is false if proposing does not cover the whole time."""
    message = build_message(COSTLY if throughout else COSTLY_WHILE, matter=matter.code, due=matter.due_at)
    _disclose_request("matter.costly", matter, message, now, until=_format_deadline(matter))


def proposed(matter: ServiceRequest, now: datetime, *, by_council: bool = False) -> None:
    message = build_message(PROPOSED_TO_COUNCIL if by_council else PROPOSED, matter=matter.code)
    _disclose_request("matter.proposed", matter, message, now)


def resumed(matter: ServiceRequest, now: datetime) -> None:
    message = build_message(RESUMED, matter=matter.code, due=matter.due_at)
    _disclose_request("matter.resumed", matter, message, now, until=_format_deadline(matter))


def built(
    matter: ServiceRequest,
    proposal: str,
    now: datetime,
    *,
    urgent: bool = False,
    by_council: bool = False,
    by_office: bool = False,
) -> None:
    template = BUILT_BY_OFFICE if by_office else BUILT_BY_COUNCIL if by_council else CLOSED["built"]
    message = build_message(ORDERED if urgent else template, matter=matter.code, proposal=proposal)
    _disclose_request(
        "matter.closed", matter, message, now, state=matter.state, joined_to=None, became=proposal
    )


def overdue(matter: ServiceRequest, office: str, until: datetime, now: datetime) -> None:
    """Log publicly that the role `office` missed the deadline `until`, and who holds the request now."""
    facts = {"until": until.isoformat(), "passed_to": matter.office if matter.office != office else None}
    message = build_message(OVERDUE[office], matter=matter.code, due=until)
    _disclose_request("matter.overdue", matter, message, now, **facts, held_by=office)


def _format_deadline(service_request: ServiceRequest) -> str:
    assert service_request.due_at is not None, "a matter that is dispatched has its limit"
    return service_request.due_at.isoformat()


def _disclose_request(
    kind: str, matter: ServiceRequest, words: Sentence, now: datetime, **facts: Any
) -> None:
    common_facts = {"matter": matter.code, "kind": matter.kind, "held_by": matter.office}
    disclose_about(matter, kind, words, at=now, facts={**common_facts, **facts})
