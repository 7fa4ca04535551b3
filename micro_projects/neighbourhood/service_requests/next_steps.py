"""The next steps of service requests. They never reveal who reported one."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people.activation.queries import logins
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.neighbourhood.problem_reports import urgent_queries
from micro_projects.neighbourhood.problem_reports.models import UrgentRequest
from micro_projects.neighbourhood.problem_reports.rules import UNFUNDED, list_pending_assistance
from micro_projects.neighbourhood.resident_steps import address_to_resident
from micro_projects.neighbourhood.service_requests import queries, rules
from micro_projects.neighbourhood.service_requests.dispatching import answers_as, get_recused_ids
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import ZONE

ANSWER = {
    "concern": N_("答复居民反映的问题"),
    "defect": N_("处理质保期内的问题"),
    "unsolved": N_("重新办理居民评价为未解决的问题"),
    "trouble": N_("答复居民反映的事项"),
    "signal": N_("合并处置多位居民反映的问题"),
}
WAITS = {
    "reported": rules.STATES["reported"],
    "solved": N_("待反映人确认处理后是否仍然正常"),
    "costly": rules.STATES["costly"],
    "proposed": N_("等待提案或应急项目的结果"),
}
EXCERPT_LENGTH = 30
_WORKER = frozenset({"worker"})
_ENTER_REPAIR = N_("联系承接单位维修，并代录其答复")

label_task("matter.answer", NC_("task", "答复居民"), Button.ANSWER)
label_task(ANSWER["concern"], NC_("task", "答复居民"), Button.ANSWER, detail="")
label_task(_ENTER_REPAIR, NC_("task", "代录维修答复"), Button.ENTER)
label_task("matter.show", NC_("task", "审核居民反映"), Button.DECIDE)
label_task("matter.approve_urgent", NC_("task", "审批应急抢修"), Button.DECIDE)
label_task("matter.request_urgent", NC_("task", "申请应急抢修"), Button.REQUEST)
label_task("matter.assist", NC_("task", "提交协办情况"), Button.SUBMIT)
label_task("matter.reply", NC_("task", "确认是否解决"), Button.CONFIRM)
label_task("matter.ask_reporter", NC_("task", "回访居民"), Button.RECORD)


@dataclass
class _Facts:
    """What the steps of some requests depend on. Each part takes one query, when it is first needed."""

    scope: Scope
    requests: Sequence[ServiceRequest]

    @cached_property
    def ids(self) -> list[int]:
        return [request.id for request in self.requests]

    @cached_property
    def history(self) -> dict[int, list[ServiceRequestEvent]]:
        """Each request's history, without what moderation has hidden."""
        event = ServiceRequestEvent
        query = select(event).where(
            event.matter_id.in_(self.ids), event.id.not_in(moderation_queries.hidden_ids("matter"))
        )
        history = defaultdict(list)
        for entry in db.session.scalars(query.order_by(event.id)):
            history[entry.matter_id].append(entry)
        return history

    @cached_property
    def reporters(self) -> dict[int, set[int]]:
        return queries.reporters_of(self.requests)

    @cached_property
    def complaints(self) -> dict[int, str]:
        """What each request's reporters wrote."""
        return queries.load_complaint_texts(self.ids)

    @cached_property
    def urgent_requests(self) -> dict[int, UrgentRequest]:
        return dict(urgent_queries.list_open_requests(self.ids))

    @cached_property
    def contractors(self) -> dict[int | None, Contractor]:
        firm_ids = {request.firm_id for request in self.requests}
        return {
            row.id: row for row in db.session.scalars(select(Contractor).where(Contractor.id.in_(firm_ids)))
        }

    @cached_property
    def offline_entries(self) -> dict[int, str]:
        """The roll codes of reporters who came to the counter and cannot sign in."""
        person_ids = [request.reporter_id for request in self.requests if request.helper_id]
        offline = set(person_ids).difference(logins(person_ids))
        query = select(RollEntry).where(RollEntry.person_id.in_(offline), RollEntry.removed_at.is_(None))
        return {entry.person_id: entry.code for entry in db.session.scalars(query)}

    @cached_property
    def places_with_reserve(self) -> set[int]:
        """The communities that can still order an urgent project."""
        places = select(SubjectRow.place_id).where(
            SubjectRow.place_id.in_(self.scope.place_ids), Cycle.state == "open"
        )
        funded = places.join(Cycle, Cycle.id == SubjectRow.id).join(
            LedgerAccount, LedgerAccount.owner_id == Cycle.id
        )
        barred = places.join(Cycle, Cycle.id == SubjectRow.cycle_id).join(
            Proposal, Proposal.id == SubjectRow.id
        )
        query = funded.where(
            LedgerAccount.kind == "urgent_reserve", LedgerAccount.balance > inline_literal(0)
        )
        return set(db.session.scalars(query.except_(barred.where(Proposal.state == "not_ratified"))))

    def exclude_recused(self, request: ServiceRequest, people: frozenset[int]) -> frozenset[int]:
        """Return those of these office holders who are not recused from the request."""
        names = {person_id: self.scope.actors[person_id].name for person_id in people}
        return people - get_recused_ids(
            request, names, self.reporters[request.id], self.complaints[request.id]
        )

    def find_handlers(self, request: ServiceRequest, office: str) -> frozenset[int]:
        """Return who can answer for an office."""
        if office == "contractor" and self.contractors[request.firm_id].on_paper:
            return self.find_handlers(request, "worker") or self.find_handlers(request, "officer")
        if office == "contractor":
            holders = self.scope.find_people({office}, request.place_id)
            return (holders & {self.contractors[request.firm_id].person_id}) - self.reporters[request.id]
        place_id = request.grid_id if request.grid_id in self.scope.paths else None
        holders = self.scope.find_people(_get_office_roles(office), place_id or request.place_id)
        people = frozenset(
            person_id for person_id in holders if answers_as(self.scope.actors[person_id], office, request)
        )
        return self.exclude_recused(request, people)


def list_request_steps(scope: Scope) -> list[NextStep]:
    query = select(ServiceRequest).join(SubjectRow, SubjectRow.id == ServiceRequest.id)
    query = query.where(
        SubjectRow.place_id.in_(scope.place_ids), queries.OPEN | queries.has_unreviewed_text()
    )
    if scope.code:
        query = query.where(SubjectRow.code == scope.code)
    if scope.viewer is not None and not scope.viewer.holdings:
        query = query.where(
            ServiceRequest.id.in_(queries.reported_by(scope.viewer.id)), ServiceRequest.state == "answered"
        )
    facts = _Facts(scope, db.session.scalars(query.order_by(ServiceRequest.id)).all())
    return [step for request in facts.requests for step in _iter_steps(request, facts)]


def _iter_steps(request: ServiceRequest, facts: _Facts) -> Iterator[NextStep]:
    handlers = facts.find_handlers(request, request.office) if request.state == "dispatched" else frozenset()
    record = _describe_request(request, facts, handlers)
    if request.about_id is None and request.state in UNFUNDED:
        yield from _iter_urgent_steps(request, record, facts)
    if request.state == "dispatched":
        yield from _iter_handling_steps(request, record, facts, handlers)
    elif request.state == "answered":
        yield from _iter_reply_steps(request, record, facts)
    elif request.state in WAITS:
        yield NextStep("matter.wait", record, WAITS[request.state], not_before=request.due_at)
    if any(entry.shown_at is None for entry in facts.history[request.id]):
        roles = frozenset({"moderator"} if request.topic == "honesty" else {"moderator", "worker"})
        people = facts.exclude_recused(request, facts.scope.find_people(roles, request.place_id))
        what = N_("审核未登录用户反映的问题，决定是否公开")
        yield NextStep("matter.show", record, what, roles=roles, people=people, optional=not people)


def _describe_request(request: ServiceRequest, facts: _Facts, handlers: frozenset[int]) -> OpenRecord:
    """Return a request's record, titled with the start of its report if the viewer may read that."""
    report = next((entry for entry in facts.history[request.id] if entry.act == "report"), None)
    title = request.about_title
    viewer = facts.scope.viewer
    if report and report.text and (report.shown_at or (viewer and viewer.person_id in handlers)):
        title = f"{title} · {' '.join(report.text.split())[:EXCERPT_LENGTH]}"
    page = Link("neighbourhood.matter", {"code": request.code})
    return OpenRecord(
        kind="matter",
        code=request.code,
        title=title,
        stage=rules.STATES[request.state],
        place_id=request.place_id,
        page=page,
        confidential=request.topic == "honesty",
    )


def _iter_urgent_steps(request: ServiceRequest, record: OpenRecord, facts: _Facts) -> Iterator[NextStep]:
    """Yield the officer's decision on an urgent project or, for a danger, the chance to ask for one."""
    page = _link_to_form(request, "urgent")
    scope = facts.scope
    if urgent := facts.urgent_requests.get(request.id):
        roles = get_roles("proposal.urge")
        yield NextStep(
            name="matter.approve_urgent",
            record=record,
            what=N_("决定是否应急抢修：%(work)s，最多%(amount)s"),
            page=page,
            facts={"work": urgent.title, "amount": urgent.estimate},
            roles=roles,
            people=scope.find_people(roles, request.place_id),
            due=midnight(urgent.at.astimezone(ZONE).date(), ZONE, later=1),
        )
    elif request.topic == "danger" and request.place_id in facts.places_with_reserve:
        people = facts.find_handlers(request, "worker")
        yield NextStep(
            "matter.request_urgent",
            record,
            N_("申请应急抢修"),
            page,
            roles=_WORKER,
            people=people,
            optional=True,
        )


def _iter_handling_steps(
    request: ServiceRequest, record: OpenRecord, facts: _Facts, handlers: frozenset[int]
) -> Iterator[NextStep]:
    """Yield the handler's answer and any assistance that was asked for."""
    what = N_("存在危险，请立即处理并答复") if request.topic == "danger" else ANSWER[request.kind]
    step = NextStep(
        "matter.answer",
        record,
        what,
        _link_to_form(request, "answer"),
        roles=_get_office_roles(request.office),
        people=handlers,
        due=request.due_at,
        missed=request.overdue_at,
    )
    if request.office == "contractor" and facts.contractors[request.firm_id].on_paper:
        step = replace(step, what=_ENTER_REPAIR, roles=step.roles | _WORKER)
    if not handlers and request.office in ("grid", "contractor"):  # neither has substitutes
        yield NextStep("matter.wait", record, N_("如逾期未答复，将转交社区办理"), not_before=request.due_at)
    elif request.about_id is None and request.id in facts.urgent_requests:
        yield replace(step, blocked=(N_("已申请应急抢修，待街道专员批准。"),))
    else:
        yield step
    for office in list_pending_assistance(facts.history[request.id]):
        if people := facts.find_handlers(request, office):
            yield NextStep(
                "matter.assist",
                record,
                N_("提交协办情况"),
                _link_to_form(request, "assist"),
                roles=_get_office_roles(office),
                people=people,
                due=request.due_at,
            )


def _iter_reply_steps(request: ServiceRequest, record: OpenRecord, facts: _Facts) -> Iterator[NextStep]:
    """Yield the reporters' reply, and a worker's call on a reporter who cannot sign in."""
    answerers = queries.answerers(facts.history[request.id])
    step = NextStep(
        "matter.reply",
        record,
        N_("您反映的问题已答复，请确认是否解决"),
        _link_to_form(request, "reply"),
        due=request.due_at,
    )
    yield address_to_resident(
        step, facts.reporters[request.id] - answerers, facts.scope, rules.STATES["answered"]
    )
    if request.helper_id and (code := facts.offline_entries.get(request.reporter_id)):
        people = facts.find_handlers(request, "worker").difference(answerers)
        if request.topic == "honesty":
            people &= {request.helper_id}
        yield NextStep(
            "matter.ask_reporter",
            record,
            N_("向居民确认是否办好，并代为回答"),
            _link_to_form(request, "reply", resident=code),
            roles=_WORKER,
            people=people,
            due=request.due_at,
            optional=not people,
        )


def _get_office_roles(office: str) -> frozenset[str]:
    return _WORKER if office == "grid" else frozenset({office})


def _link_to_form(request: ServiceRequest, anchor: str, **args: str) -> Link:
    return Link("neighbourhood.matter", {"code": request.code, "_anchor": anchor, **args})
