"""Waiting work on projects, from drawing supervisors to the evaluation."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from functools import partial
from io import BytesIO
from random import Random

from PIL import Image
from sqlalchemy import select

from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.demo import executing, small_purchase, watching
from micro_projects.demo.executing import Work
from micro_projects.demo.skipping.tasks import LAST_DAYS, Community, Task
from micro_projects.demo.stories import auditor, worker
from micro_projects.disclosure.corrections.queries import list_pending
from micro_projects.execution.activities.queries import list_scheduled
from micro_projects.execution.facts.fact import STAGES
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments import conditions as payment_conditions
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.on_screen.procurement.models import Quotation
from micro_projects.execution.papers import queries as paper_queries
from micro_projects.execution.project import award_queries, parties
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.description_queries import lacks_description
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.size_rules import may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.supervision.evaluations import queries as evaluation_queries
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.panel import queries as panel_queries
from micro_projects.supervision.oversight.rules import SEATS
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.web.formatting import ZONE

MILESTONE_TIME = timedelta(days=5)
RATINGS = 12
FINDING_ANSWER = "已到现场核实，当天整改完毕。（演示系统自动答复）"
_UNDER_CONTRACT = ("executing", "acceptance", "rectifying", "accepted", "settling")


class _ReframedWork(Work):
    """A project whose photos have a viewpoint of their own. Projects share scenes, and a reused one raises a lead."""

    def illustrate(self, moment: str) -> bytes:
        """Return a part of the project's picture that depends on its code and the moment."""
        picture = Image.open(BytesIO(super().illustrate(moment)))
        left, top, right, bottom = (
            Random(f"{self.code}/{moment}/{side}").uniform(0, 0.25) for side in range(4)
        )
        width, height = picture.size
        out = BytesIO()
        picture.crop((left * width, top * height, (1 - right) * width, (1 - bottom) * height)).save(
            out, "JPEG"
        )
        return out.getvalue()


def _load_work(community: Community, project: Project) -> Work:
    """Return the record that the delivery steps need. The visitor is never among its supervisors."""
    build = Work if project.simplified else _ReframedWork
    work = build(project.code, project.title, project.approved, kind=project.kind)
    if community.is_aside(project):
        work.days = executing.LONG_TERM
    serving = oversight_queries.serving(project.id) - community.visitor_ids
    work.supervisors = [community.get_login(person_id) for person_id in sorted(serving)]
    if award := award_queries.award(project.id):
        work.contractor = community.get_login(award_queries.get_representative_id(award.contractor_id))
        work.contract = award.amount
        quotation = db.session.get(Quotation, award.quotation_id)
        if quotation and quotation.days:  # a much longer contract raises a lead
            work.days = max(quotation.days + 5, executing.USUAL_TERM)
    return work


def plan_descriptions(community: Community) -> Iterator[Task]:
    """Write and confirm a public description for each project whose proposal is hidden."""
    for project in community.list_rows(Project, lacks_description()):
        code = project.code
        url = f"/corrections/{code}"
        if pending := next((row for row in list_pending(code) if row.kind == "description"), None):
            yield community.plan_form(code, "finance", url, f"/{pending.number}", choice="confirm")
        else:
            texts = {
                "new-title": "社区便民项目",
                "new-wish": "按议事会通过的方案实施。",
                "new-location": "本社区公共区域",
            }
            yield community.plan_form(code, "worker1", f"{url}/description/1", reason="提案已隐藏。", **texts)


def plan_supervisors(community: Community) -> Iterator[Task]:
    """Fill the supervisors' seats. Only as many residents apply as are needed, so a visitor who applies is drawn."""
    planned_panels: set[int] = set()
    for project in community.list_rows(
        Project, Project.state.in_(("funded", "procuring", "contracted", *_UNDER_CONTRACT))
    ):
        code = project.code
        call = oversight_queries.supervision(project.id)
        if call.panel_id in planned_panels:
            continue
        if (lacking := _count_missing_volunteers(community, project)) > 0:
            url = f"/projects/{code}/supervise"
            yield Task(code, partial(community.invite_residents, lacking, url, "/supervise", declared="y"))
        elif call.lot_due_at is not None and community.now >= call.consent_until:
            yield Task(
                code,
                partial(executing.prepare_draw, community.stage, code, community.now + timedelta(hours=12)),
            )
        if call.panel_id and (lacking > 0 or call.lot_due_at):
            planned_panels.add(call.panel_id)


def _count_missing_volunteers(community: Community, project: Project) -> int:
    """Return how many simulated residents should apply now. One of a panel's seats is left for the visitor."""
    call = oversight_queries.supervision(project.id)
    if call.panel and call.panel.formed_at:
        return 0 if oversight_queries.serving(project.id) - community.visitor_ids else 1
    if community.wait_for(call.consent_until):
        return 0
    if call.panel:
        return call.panel.seats - 1 - len(panel_queries.list_volunteers(project, community.now))
    return SEATS - oversight_queries.consents(project.id)


def plan_procurement(community: Community) -> Iterator[Task]:
    """Take each project a step towards the start of work."""
    stage = community.stage
    for project in _list_on_screen(community, "funded", "procuring", "contracted"):
        code = project.code
        work = _load_work(community, project)
        invitation = award_queries.procurement(project.id)
        if not work.supervisors:
            continue
        if contract := project_queries.contract(project.id):
            if community.wait_for(midnight(contract.starts_on, ZONE)):
                yield community.plan_form(code, "worker1", f"/projects/{code}/start")
        elif invitation is None or invitation.void_at:
            shares = Random(code).sample(range(86, 100), len(executing.FIRMS))  # repeated bids look rigged
            yield Task(code, partial(executing.collect_bids, stage, [work], [shares]))
        elif invitation.opened_at is None:
            if community.wait_for(invitation.opens_at):
                yield Task(code, partial(executing.award, stage, work))
        elif not work.contract:
            yield Task(code, partial(executing.choose_bidder, stage, work))
        elif procurement_queries.is_award_effective(project.id):
            yield Task(code, partial(executing.sign_contract, stage, work, project.id))


def _list_on_screen(community: Community, *states: str) -> list[Project]:
    return [row for row in community.list_rows(Project, Project.state.in_(states)) if not _takes_papers(row)]


def _takes_papers(project: Project) -> bool:
    """Return whether a project is on paper already, or so small that it needs no contractor."""
    if project.on_paper or project.state != "funded":
        return project.on_paper
    return may_purchase(project.paperwork, project.procedure_amount, get_ruleset(project))


def plan_papers(community: Community) -> Iterator[Task]:
    """Confirm the papers that a visitor entered, and then record those that each project on paper lacks."""
    waiting = {paper.project_id for paper in paper_queries.list_papers(paper_queries.WAITING)}
    awaiting_account = worker.find_project()
    for project in community.list_rows(Project, Project.state.in_(STAGES[:-1]) | Project.id.in_(waiting)):
        if community.is_aside(project) and project is awaiting_account:
            continue  # left to the worker's story
        if project.id in waiting:
            yield Task(project.code, partial(small_purchase.confirm, community.stage, project.code))
        elif _takes_papers(project) and not parties.holds(project):
            work = _load_work(community, project)
            if work.supervisors and community.wait_for(project.state_since + MILESTONE_TIME):
                yield Task(project.code, partial(small_purchase.finish, community.stage, work))


def plan_building(community: Community) -> Iterator[Task]:
    """Visit each site, and take its next milestone a step further."""
    stage = community.stage
    for project in _list_on_screen(community, "executing"):
        code = project.code
        contract = project_queries.contract(project.id)
        milestones = project_queries.milestones(contract.id) if contract else []
        milestone = next((row for row in milestones if row.state != "verified"), None)
        if contract is None or (milestone and _is_too_early(community, project, milestone)):
            continue
        work = _load_work(community, project)
        if not work.supervisors:
            continue
        visitors = set(
            db.session.scalars(select(Inspection.by_id).filter_by(project_id=project.id, shows=""))
        )
        if visitors <= community.visitor_ids:
            yield Task(code, partial(watching.visit, stage, work))
        elif milestone is None:
            yield Task(code, partial(executing.request_acceptance, stage, work))
        elif milestone.state == "inspected":
            yield Task(code, partial(executing.verify_milestone, stage, work, milestone.number))
        elif milestone.state == "delivered":
            yield Task(code, partial(executing.inspect_milestone, stage, work, milestone.number))
        elif community.wait_for(project.state_since + MILESTONE_TIME * milestone.number):
            yield Task(code, partial(executing.deliver_milestone, stage, work, milestone.number))


def _is_too_early(community: Community, project: Project, milestone: Milestone) -> bool:
    """Return whether a delivery waits for the announced activities or, if the project is aside, for its deadline."""
    if milestone.state in ("delivered", "inspected"):
        return False
    latest = midnight(milestone.due_on, ZONE) - LAST_DAYS
    held = max((activity.ends_at for activity in list_scheduled(project)), default=community.now)
    return not community.wait_for(latest if community.is_aside(project) else min(held, latest))


def plan_acceptance(community: Community) -> Iterator[Task]:
    """Have finished work inspected, rectified and accepted."""
    stage = community.stage
    for project in _list_on_screen(community, "acceptance", "rectifying"):
        code = project.code
        work = _load_work(community, project)
        acceptance = project_queries.acceptance(project.id)
        if acceptance is None or not work.supervisors:
            continue
        if project.state == "rectifying":
            for item in project_queries.check_items(acceptance.id):
                url = f"/projects/{code}/acceptance/items/{item.number}"
                if item.state == "failed":
                    yield Task(code, partial(executing.rectify_item, stage, work, url))
                elif item.state == "answered":
                    yield community.plan_form(
                        code, work.supervisors[0], f"{url}/again", passed="yes", text="复查合格。"
                    )
        elif acceptance.cosigned_at is None:
            yield Task(code, partial(executing.inspect_items, stage, work, fault=False))
        else:
            yield Task(code, partial(executing.confirm_acceptance, stage, work))
            yield Task(code, partial(watching.report, stage, [work]))


def plan_payments(community: Community) -> Iterator[Task]:
    """Request, verify and release one payment of each project at a time, and then settle its account."""
    for project in _list_on_screen(community, *_UNDER_CONTRACT):
        code = project.code
        payments = project_queries.payments(project.id)
        pending = next((payment for payment in payments if payment.state in ("requested", "verified")), None)
        if parties.holds(project):
            continue
        if pending:
            login, action = (
                ("worker2", "/verify") if pending.state == "requested" else ("finance", "/release")
            )
            yield community.plan_form(code, login, f"/projects/{code}/payments/{pending.number}", action)
        elif project.state == "executing" and community.is_aside(project):
            continue  # its contractor may claim later
        elif claim := _find_claim(project, community.now):
            work = _load_work(community, project)
            invoice = f"9{project.id:05d}{len(payments):02d}"
            yield Task(code, partial(executing.request_payment, community.stage, work, *claim, invoice))
        elif project.state == "settling":
            yield Task(code, partial(executing.settle, community.stage, [_load_work(community, project)]))


def _find_claim(project: Project, now: datetime) -> tuple[str, Money] | None:
    """Return the purpose and amount of the next payment that the contractor can request."""
    contract = project_queries.contract(project.id)
    if contract is None:
        return None
    if advance := payment_conditions.advance_left(contract):
        return "advance", advance
    milestones = project_queries.milestones(contract.id)
    # The last part waits for the acceptance, which fixes the late penalty.
    for milestone in milestones if project.state in ("accepted", "settling") else milestones[:-1]:
        if (
            milestone.state == "verified"
            and (amount := payment_conditions.payable_now(project, milestone, now)).fen > 0
        ):
            return f"milestone:{milestone.number}", amount
    return None


def plan_findings(community: Community) -> Iterator[Task]:
    """Answer findings as each office that owes an answer. Reviewing it is left to whoever raised the finding."""
    for finding in community.list_rows(Finding, Finding.state == "raised"):
        role = finding.awaiting.split()[0]
        login = role if role in ("officer", "moderator", "finance", "district") else "worker1"
        if role == "contractor":
            login = _load_work(community, project_queries.by_id(finding.about_id)).contractor
        text = auditor.choose_answer(finding) if finding.raised_as == "auditor" else FINDING_ANSWER
        yield community.plan_form(finding.code, login, f"/findings/{finding.code}", "/answer", text=text)


def plan_concerns(community: Community) -> Iterator[Task]:
    """Answer each resident's concern as one of its handlers."""
    for concern in community.list_rows(ServiceRequest, ServiceRequest.state == "dispatched"):
        code = concern.code
        steps = list_record_steps(code, concern.place_id, concern.path, community.now)
        if people := [person for step in steps if step.name == "matter.answer" for person in step.people]:
            login = community.get_login(min(people))
            yield community.plan_form(code, login, f"/matters/{code}", "/answer", text=FINDING_ANSWER)


def plan_ratings(community: Community) -> Iterator[Task]:
    """Collect the answers that each evaluation lacks, on the drawn residents' paper questionnaires."""
    for project in community.list_rows(Project, Project.state == "evaluating"):
        evaluation = evaluation_queries.newest(project.id)
        if evaluation is None or community.wait_for(evaluation.closes_at):
            continue
        if not community.wait_for(evaluation.closes_at - LAST_DAYS):
            continue
        silent = evaluation_queries.list_pending_invitees(evaluation.id)
        answered = len(evaluation_queries.list_invitees(evaluation.id)) - len(silent)
        slips = [line.asked.slip for line in silent if line.person_id not in community.visitor_ids]
        url = f"/projects/{project.code}/evaluation/enter"
        entries = list(zip(range(answered, RATINGS), slips, strict=False))
        for number, slip in entries:
            solved, satisfaction = ("yes", "5") if number else ("no", "3")
            login = f"worker{2 + number % 2}"  # all from one hand within the hour raises a lead
            yield community.plan_form(
                project.code, login, url, "/enter", who=slip, solved=solved, satisfaction=satisfaction
            )
        if entries or db.session.execute(evaluation_queries.select_unconfirmed([evaluation.id])).first():
            yield community.plan_form(
                project.code, "moderator", url.replace("/enter", "/confirm"), "/confirm"
            )
