"""Builders that take a project to any state, using real actions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from io import BytesIO
from typing import TYPE_CHECKING, Any

from sqlalchemy import select

from builders.pictures import picture
from builders.proposals import TEXT, Story
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files.uploads import prepare_photo
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import rules as contractor_rules
from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
from micro_projects.execution.on_screen.acceptance import checklist_actions
from micro_projects.execution.on_screen.acceptance.actions import HandOver
from micro_projects.execution.on_screen.acceptance.checklist_actions import Fault
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.contracts.template import PlannedMilestone, Terms
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.on_screen.procurement import opening_actions as procurement_opening_actions
from micro_projects.execution.on_screen.procurement.models import BidderTie
from micro_projects.execution.on_screen.sending.rules import SendingDetails
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.on_screen.settlement import reply_actions as settlement_reply_actions
from micro_projects.execution.project import actions, queries
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.termination import replacement_actions, termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.server.scheduler import tick
from micro_projects.supervision.evaluations import answer_actions
from micro_projects.supervision.evaluations import queries as evaluation_queries
from micro_projects.supervision.evaluations.answer_actions import Answers
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.models import Candidate
from micro_projects.supervision.oversight.supervisors import seat_actions, seat_queries, seating
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.actor import Actor
    from micro_projects.kernel.clock import ManualClock

SUPERVISOR = "resident30"


def credit(n: int) -> str:
    """Return the credit code of contractor `n`."""
    first = f"91440300DEM00000{n}"
    return first + contractor_rules.check_sign(first)


PARTS = ((30, 3_000), (70, 7_000))
"""Weights and payments, in yuan, of the usual contract of ¥16,000 with an advance of ¥4,000."""


@dataclass
class Works(Story):
    """A community's year with projects in it."""

    code: str = ""
    overseen: bool = False

    @property
    def project(self) -> Project:
        """The current project."""
        return queries.project(self.code)

    def today(self) -> date:
        """The local date."""
        return self.now.astimezone(ZONE).date()

    @cached_state
    def pass_days(self, days: float) -> None:
        """Advance the clock, run all due jobs and expire loaded rows."""
        db.session.rollback()
        self.clock.forward(timedelta(days=days))
        tick(self.app)
        sign_due(self.app)
        db.session.rollback()
        db.session.expire_all()

    def oversee(self) -> None:
        """Make `SUPERVISOR` the supervisor of every new project."""
        self.overseen = True

    def seat(self, *logins: str) -> None:
        """Seat exactly these people through a draw one second later, with no reserves and no further draw due.

        For the call for volunteers, tiers and waiting periods, use `builders.oversight`.
        """
        project, by = self.project, self.as_("moderator")
        people = [self.as_(login).id for login in logins]
        with begin_write() as now:
            call = oversight_queries.supervision(project.id)
            call.consent_until, call.load = now, 99
            due = now + timedelta(seconds=1)
            draw = random_draws.prepare(
                by, oversight_queries.PURPOSE, project.subject, people, "福彩3D", due, now
            )
            drawn = {
                person: Candidate(lot_id=draw.id, person_id=person, tier="resident", **home._asdict())
                for person, home in seat_queries.homes(project, "", people).items()
            }
            db.session.add_all(drawn.values())
            seat_actions._disclose_population(project, draw, drawn, "", now)
        self.clock.move_to(due)
        with begin_write() as now:
            for login in ("worker1", "affairs"):
                random_draws.enter_number(self.as_(login), draw, "385", now)
            for seat in oversight_queries.seats(project.id):
                if seat.state == "reserve":
                    seating.seat_supervisor(by, project, seat, now)
            call.lot_due_at = None

    @cached_state
    def born(
        self,
        cost: Money = Money.yuan(18_000),
        kind: str = "goods",
        who: str = "resident01",
        title: str = TEXT.title,
    ) -> Works:
        """Create an approved, funded project, skipping the earlier phases."""
        proposal = self.draft(replace(TEXT, title=title, estimate=cost, kind=kind), who)
        with begin_write() as now:
            # a project has its proposal's public code, which only a submitted one has
            proposal.subject.code = f"FT-LH-{now.year}-{900 + proposal.id % 100}"
            db.session.flush()
            proposal_hookspecs.proposal_approved.emit(proposal, self.as_("officer"), now)
        self.code = proposal.code
        if self.overseen:
            self.seat(SUPERVISOR)
        return self

    @cached_state
    def registered(self, *numbers: int) -> Works:
        """Register the companies of contractor1, contractor2 and so on."""
        for n in numbers or (1, 2, 3):
            with begin_write() as now:
                contractor_actions.register_contractor(self.as_(f"contractor{n}"), self.firm(n), now)
        return self

    def firm(self, n: int, **other: Any) -> contractor_rules.Registration:
        """Return registration details for contractor `n` that match no other company's."""
        details = contractor_rules.Registration(
            f"青禾{n}号工程有限公司", credit(n), f"青禾路 {n} 号", f"0000-{n}", f"周法人{n}"
        )
        return replace(details, **other)

    @cached_state
    def procuring(self) -> Works:
        """Invite quotations until tomorrow, or the earliest opening time that the rules allow."""
        with begin_write() as now:
            first = procurement_actions.get_earliest_opening(self.project, now)
            procurement_actions.procure(
                self.as_("officer"),
                self.project,
                "座椅四张，金额较小，只向一家询价。",
                max(first, now + timedelta(days=1)),
                now,
            )
        return self

    @cached_state
    def quoted(self, **yuan: int) -> Works:
        """Submit sealed quotations, given by login, and open them."""
        for login, amount in (yuan or {"contractor1": 16_000}).items():
            with begin_write() as now:
                procurement_actions.quote(
                    self.as_(login), self.project, Money.yuan(amount), 30, "含安装", now
                )
        return self.opened()

    @cached_state
    def opened(self) -> Works:
        """Advance the clock until the quotations are opened."""
        invitation = queries.procurement(self.project.id)
        assert invitation is not None
        self.pass_days((invitation.opens_at - self.now) / timedelta(days=1))
        with begin_write() as now:
            procurement_opening_actions.open_quotations(self.as_("worker1"), self.project, now)
        return self

    @cached_state
    def awarded(self, login: str = "contractor1") -> Works:
        """Award the project and let its E1 notice end."""
        contractor = queries.contractor_of(self.as_(login).id)
        assert contractor is not None
        with begin_write() as now:
            award_actions.award(self.as_("officer"), self.project, contractor.id, "报价合理", now)
        self.pass_days(14)
        return self

    def terms(self, amount: int = 16_000, advance: int = 4_000) -> Terms:
        """Return the terms of a contract for this month."""
        today = self.today()
        return Terms(
            "HT-2026-01",
            Money.yuan(amount),
            Money.yuan(advance),
            today,
            today + timedelta(days=1),
            today + timedelta(days=60),
        )

    def parts(self, plan: tuple[tuple[int, int], ...] = PARTS) -> list[PlannedMilestone]:
        """Milestones: (weight, yuan)."""
        return [
            PlannedMilestone(
                f"第{n}步", "现场照片", weight, Money.yuan(yuan), self.today() + timedelta(days=10 * n)
            )
            for n, (weight, yuan) in enumerate(plan, 1)
        ]

    @cached_state
    def contracted(self, **terms: int) -> Works:
        """Sign the contract."""
        with begin_write() as now:
            contract_actions.contract(
                self.as_("officer"), self.project, self.terms(**terms), self.parts(), now
            )
        return self

    @cached_state
    def executing(self) -> Works:
        """Start the work."""
        with begin_write() as now:
            actions.start(self.as_("worker1"), self.project, now)
        return self

    @cached_state
    def to_execution(self, **terms: int) -> Works:
        """Create a project and take it to the first day of work."""
        return self.born().registered().procuring().quoted().awarded().contracted(**terms).executing()

    @cached_state
    def delivered(self, number: int) -> Works:
        """Deliver a milestone."""
        with begin_write() as now:
            milestone = queries.milestone(self.project.id, number)
            milestone_actions.deliver(self.as_("contractor1"), self.project, milestone, "已完成", now)
        return self

    @cached_state
    def inspected(self, number: int) -> Works:
        """Inspect a milestone."""
        with begin_write() as now:
            milestone = queries.milestone(self.project.id, number)
            milestone_actions.inspect(self.as_(SUPERVISOR), self.project, milestone, True, "", now)
        return self

    @cached_state
    def verified(self, *numbers: int) -> Works:
        """Deliver, inspect and verify milestones."""
        for number in numbers:
            self.delivered(number).inspected(number)
            with begin_write() as now:
                milestone = queries.milestone(self.project.id, number)
                milestone_actions.verify(self.as_("worker1"), self.project, milestone, True, "", now)
        return self

    @cached_state
    def requested(self, kind: str, yuan: int, number: int | None = None, invoice: str = "") -> int:
        """Request a payment and return its number."""
        with begin_write() as now:
            milestone = queries.milestone(self.project.id, number) if number else None
            request = payment_actions.request_payment(
                self.as_("contractor1"),
                self.project,
                kind,
                milestone,
                Money.yuan(yuan),
                (credit(1), invoice or f"{self.code}-{kind}{number or ''}"),
                now,
            )
            return request.number

    @cached_state
    def paid(self, kind: str, yuan: int, number: int | None = None, invoice: str = "") -> Works:
        """Have three people request, verify and release a payment."""
        which = self.requested(kind, yuan, number, invoice)
        with begin_write() as now:
            payment_actions.verify_payment(
                self.as_("worker1"), self.project, queries.payment(self.project.id, which), now
            )
        with begin_write() as now:
            payment_actions.release_payment(
                self.as_("finance"),
                self.project,
                queries.payment(self.project.id, which),
                now,
                self.describe_sending(),
            )
        return self

    def describe_sending(self) -> SendingDetails | None:
        """Finance transfers the money as it releases it."""
        return SendingDetails("transfer", self.today())

    @cached_state
    def asked_to_accept(self) -> Works:
        """Have the contractor request acceptance."""
        with begin_write() as now:
            acceptance_actions.request_acceptance(self.as_("contractor1"), self.project, "全部完成", now)
        return self

    def items(self, *states: str) -> list[int]:
        """The numbers of the newest acceptance's items in some states."""
        acceptance = queries.acceptance(self.project.id)
        assert acceptance is not None
        return [item.number for item in queries.check_items(acceptance.id) if item.state in states]

    @cached_state
    def looked_at(self, *but: int) -> Works:
        """Pass all unchecked items, with the given exceptions."""
        with begin_write() as now:
            ticks = dict.fromkeys((n for n in self.items("waiting") if n not in but), "passed")
            checklist_actions.tick(self.as_(SUPERVISOR), self.project, ticks, now)
        return self

    @cached_state
    def photo(self, login: str) -> int:
        """Upload a photo to the project."""
        with begin_write() as now:
            prepared = prepare_photo(BytesIO(picture(size=(40, 30))))
            project = self.project
            file = file_actions.attach_file(
                self.as_(login), prepared, project.ref, project.place_id, project.path, "现场", now
            )
            return file.id

    @cached_state
    def failed(self, number: int, text: str = "松动", days: int | None = None) -> Works:
        """Have a supervisor fail one checklist item."""
        fault = Fault(text, self.photo(SUPERVISOR), days)
        with begin_write() as now:
            checklist_actions.fail(self.as_(SUPERVISOR), self.project, number, fault, now)
        return self

    @cached_state
    def mended(self, number: int) -> Works:
        """Have the contractor submit a rectification."""
        photo = self.photo("contractor1")
        with begin_write() as now:
            checklist_actions.report_rectified(
                self.as_("contractor1"), self.project, number, "已加固", photo, now
            )
        return self

    @cached_state
    def rectified(self) -> Works:
        """Rectify and recheck every failed item."""
        for number in self.items("failed"):
            self.mended(number)
        for number in self.items("answered"):
            with begin_write() as now:
                checklist_actions.pass_again(self.as_(SUPERVISOR), self.project, number, "", None, now)
        return self

    @cached_state
    def accepted(self) -> Works:
        """Complete the remaining steps of acceptance: request, co-sign, confirm and hand over."""
        if self.project.state == "executing":
            self.asked_to_accept()
        if self.items("waiting"):
            self.looked_at()
        self.rectified()
        with begin_write() as now:
            acceptance_actions.accept(self.as_("officer"), self.project, self.hand_over(), now)
        return self

    def hand_over(self) -> HandOver:
        """Hand the project over to the property manager today."""
        return HandOver("莲花物业", "陈主任", self.today(), self.today())

    @cached_state
    def settled(self) -> Works:
        """Let the E3 notice end, have the contractor agree, and close the final account."""
        self.pass_days(14)
        with begin_write() as now:
            settlement_reply_actions.agree(self.as_("contractor1"), self.project, now)
        with begin_write() as now:
            settlement_actions.settle(self.as_("finance"), self.project, "账目核对一致", now)
        return self

    def put_to_terminate(self, reason: str = "单位失联", fault: str = "nobody") -> None:
        """Propose termination and hear the contractor."""
        with begin_write() as now:
            termination_actions.propose_termination(self.as_("worker1"), self.project, reason, fault, now)
        if queries.contract(self.project.id) is not None:
            with begin_write() as now:
                termination_actions.record_contractor_response(
                    self.as_("contractor1"), self.project, "我们有困难", now
                )

    @cached_state
    def terminating(self, reason: str = "单位失联", fault: str = "nobody") -> Works:
        """Propose termination and have the council carry it."""
        self.put_to_terminate(reason, fault)
        with begin_write() as now:
            cycle_hookspecs.apply_motion_decision(
                "project.terminate", self.project.id, "carry", self.as_("moderator"), now
            )
        return self

    @cached_state
    def replaced(self, fault: str = "nobody") -> Works:
        """Propose replacing the contractor, hear them, and have finance agree."""
        with begin_write() as now:
            replacement_actions.propose_replacement(
                self.as_("officer"), self.project, "停工四十天", fault, now
            )
        with begin_write() as now:
            termination_actions.record_contractor_response(
                self.as_("contractor1"), self.project, "我们有困难", now
            )
        with begin_write() as now:
            replacement_actions.replace(self.as_("finance"), self.project, now)
        return self

    @cached_state
    def to_the_end(self) -> Works:
        """Create a project and take it to its final account."""
        self.procuring().quoted().awarded().contracted().executing().paid("advance", 4_000)
        self.verified(1, 2).paid("milestone", 3_000, 1)
        return self.accepted().paid("milestone", 7_000, 2).settled()

    def lots(self) -> Sequence[RandomDraw]:
        """Return the evaluation draws that await their random number."""
        query = select(RandomDraw).where(RandomDraw.purpose == "evaluation", RandomDraw.drawn_at.is_(None))
        return db.session.scalars(query.order_by(RandomDraw.id)).all()

    @cached_state
    def draw_lots(self, number: str = "582") -> None:
        """The month's lottery number is known, and two people enter it."""
        while self.lots():
            due = self.lots()[0].number_due_at - self.now
            if due > timedelta(0):
                self.pass_days(due / timedelta(days=1) + 0.01)
            draw = self.lots()[0]
            for login in ("worker1", "affairs"):
                with begin_write() as now:
                    random_draws.enter_number(self.as_(login), draw, number, now)
            if draw.drawn_at is None:  # the scheduler completes large draws
                self.pass_days(0.01)

    @cached_state
    def evaluating(self) -> Works:
        """Draw the invitees and advance to the start of the evaluation."""
        self.draw_lots()
        for _ in range(400):
            evaluation = evaluation_queries.newest(self.project.id)
            if evaluation is not None and evaluation.closed_at is None:
                return self
            self.pass_days(1)
        raise AssertionError(self.project.state)

    def drawn(self) -> list[Actor]:
        """Return the invitees in the order drawn."""
        evaluation = evaluation_queries.newest(self.project.id)
        assert evaluation is not None
        actors = [
            people_queries.actor(line.person_id, self.now)
            for line in evaluation_queries.list_invitees(evaluation.id)
        ]
        return [actor for actor in actors if actor is not None]

    @cached_state
    def answered(self, yes: int, no: int = 0, mark: int = 4) -> Works:
        """Have this many invitees answer."""
        for n, who in enumerate(self.drawn()[: yes + no]):
            with begin_write() as now:
                answer_actions.answer(who, self.project, Answers(n < yes, mark), now)
        return self


def link_to_bidder(works: Works, login: str) -> None:
    """Record a person's link to contractor1's company, as opening the quotations would."""
    invitation, contractor = (
        queries.procurement(works.project.id),
        queries.contractor_of(works.as_("contractor1").id),
    )
    assert invitation is not None
    assert contractor is not None
    tie = {
        "contractor_id": contractor.id,
        "person_id": works.as_(login).id,
        "role": "officer",
        "why": "phone",
    }
    with begin_write() as now:
        db.session.add(BidderTie(procurement_id=invitation.id, at=now, **tie))


def settled(app: Flask, clock: ManualClock, founded: Founded) -> Works:
    """A community with a settled project of four benches, whose evaluators are not yet drawn."""
    works = Works(app, clock, founded)
    works.begin()
    works.oversee()
    return works.born().registered().to_the_end()
