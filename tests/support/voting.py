"""A test helper that takes a community's cycle to and through the vote."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from hashlib import sha256
from typing import Any

from flask import Flask
from sqlalchemy import func, select

from builders import conditions as condition_makers
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.checking import confirm_voters
from micro_projects.demo.founding import Founded
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.server.scheduler import tick
from micro_projects.voting.counting import Ballot
from micro_projects.voting.round_import import actions as import_actions
from micro_projects.voting.round_import import batches as import_batches
from micro_projects.voting.rounds import actions, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

CONDITIONS = ("risk", "legality", "consent", "maintainer")


@dataclass
class VotingScenario:
    """Drives a cycle in the demo district by calling actions directly."""

    app: Flask
    clock: ManualClock
    founded: Founded
    pack: Ruleset = field(default_factory=Ruleset)
    year: int = 2026

    def actor(self, login: str) -> Actor:
        """Return the actor for `login` at the current time."""
        return self.founded.actor(login, self.clock.now())

    @cached_state
    def to(self, at: datetime) -> None:
        """Advance the clock to `at`, run scheduled jobs and sign the log."""
        self.clock.move_to(at)
        tick(self.app)
        sign_due(self.app)
        db.session.rollback()
        db.session.expire_all()

    @cached_state
    def pass_days(self, days: int) -> None:
        """Advance one day at a time, running scheduled jobs after each."""
        for _ in range(days):
            self.to(self.clock.now() + timedelta(days=1))

    # Up to the ballot

    @property
    def cycle(self) -> Cycle:
        """The year's cycle."""
        from micro_projects.cycles import queries as cycle_queries

        return cycle_queries.cycle("FT-LH", self.year)

    @cached_state
    def open_cycle(self, **pack: Any) -> Cycle:
        """Plan and open the cycle with the rule overrides `pack`, and return it while its notice (C1) is running."""
        self.pack = replace(self.pack, **pack)
        start = self.clock.now()
        dates = {
            "proposing": (start, start + timedelta(days=2)),
            "deliberating": (start + timedelta(days=3), start + timedelta(days=4)),
            "voting": (start + timedelta(days=20), start + timedelta(days=40)),
            "executing": (start + timedelta(days=50), None),
        }
        with begin_write() as now:
            cycle = cycle_actions.plan(
                self.actor("moderator"), self.founded.place(), self.year, self.pack, dates, now
            )
            cycle_actions.apply_council_decision(cycle.id, True, CLOCK_ACTOR, now)
            cycle_actions.open_cycle(self.actor("officer"), cycle, now)
        return self.cycle

    def ask_for_ideas(self) -> None:
        """Advance to the morning after the rules' notice, when residents are invited to propose."""
        opens = log_queries.newest(self.cycle.id, "C1")[0].gate_unconfirmed_at
        self.to(opens.astimezone(ZONE).replace(hour=9, minute=1) + timedelta(days=1))

    @cached_state
    def propose(self, title: str, yuan: int, who: str = "resident01") -> Proposal:
        """Insert and return a proposal that has passed screening."""
        cycle, author = self.cycle, self.actor(who)
        with begin_write() as now:
            number = (db.session.scalar(select(func.max(Proposal.number))) or 0) + 1
            subject = audit_trail.new_subject(
                "proposal", f"FT-LH-{self.year}-{number:03d}", cycle.place_id, cycle.path, cycle.id
            )
            proposal = Proposal(
                id=subject.id,
                subject=subject,
                state="draft",
                state_since=now,
                author_id=author.id,
                number=number,
                version=1,
                title=title,
                kind="works",
                estimate=Money.yuan(yuan),
                seconds=5,
                submitted_at=now,
                organisation="",
            )
            db.session.add(proposal)
            db.session.flush()
            db.session.add(
                ProposalVersion(
                    proposal_id=proposal.id,
                    number=1,
                    title=title,
                    problem="不方便。",
                    wish="请办。",
                    location="三栋楼下",
                    beneficiaries="全体居民",
                    kind="works",
                    estimate=Money.yuan(yuan),
                    text_hash=sha256(title.encode()).digest(),
                    made_by=author.id,
                    made_at=now,
                )
            )
            for step in ("submit", "second", "screen_in"):
                audit_trail.apply_transition(proposal, MACHINE, step, by=author, at=now)
        return proposal

    @cached_state
    def deliberate(self, proposals: Sequence[Proposal]) -> None:
        """Post the D1 notice for the proposals, wait for its release and start deliberation."""
        self.disclose("D1", proposals)
        self.wait_for("D1", proposals)
        with begin_write() as now:
            for proposal in proposals:
                if proposal.state == "screened_in":
                    audit_trail.apply_transition(proposal, MACHINE, "begin", by=CLOCK_ACTOR, at=now)

    @cached_state
    def advance(self, proposals: Mapping[str, int], conditions: Sequence[str] = CONDITIONS) -> list[Proposal]:
        """Create proposals from title to yuan, advance them with `conditions` met, post D2 and return them."""
        created = [self.propose(title, yuan) for title, yuan in proposals.items()]
        self.deliberate(created)
        with begin_write() as now:
            for proposal in created:
                audit_trail.apply_transition(proposal, MACHINE, "advance", by=CLOCK_ACTOR, at=now)
            self.meet(created, conditions, now)
        self.disclose("D2", created)
        return created

    @cached_state
    def disclose(self, kind: str, proposals: Sequence[Proposal]) -> Notice:
        """Post and return a notice of `kind` about the proposals."""
        refs = [p.ref for p in proposals]
        with begin_write() as now:
            return notice_actions.post_notice(
                CLOCK_ACTOR, kind, self.cycle.subject, refs, build_message("公开"), now, facts={}
            )

    def wait_for(self, kind: str, proposals: Sequence[Proposal]) -> None:
        """Advance until the notice of `kind` releases the proposals."""
        row = log_queries.newest(proposals[0].id, kind)
        assert row is not None
        assert row[0].gate_unconfirmed_at is not None
        self.to(row[0].gate_unconfirmed_at)
        rows = [log_queries.newest(p.id, kind) for p in proposals]
        assert all(row and row[1].released_at for row in rows), f"{kind} was not let go"

    def meet(self, proposals: Iterable[Proposal], conditions: Sequence[str], now: datetime) -> None:
        """Record the given ballot conditions for each proposal (P10)."""
        for proposal in proposals:
            condition_makers.meet(self.actor("officer"), proposal, now, conditions)

    @cached_state
    def freeze(self) -> Round:
        """Advance past the D2 notice until a round is frozen, and return it."""
        notice = log_queries.of_cycle(self.cycle.id)[0]
        assert notice.gate_unconfirmed_at is not None
        self.to(notice.gate_unconfirmed_at)
        for _ in range(40):
            if queries.of_cycle(self.cycle.id):
                return self.round
            self.pass_days(1)
        raise AssertionError("no round was frozen")

    # Voting

    @property
    def round(self) -> Round:
        """The newest round of the cycle."""
        return queries.of_cycle(self.cycle.id)[-1]

    @property
    def codes(self) -> list[str]:
        """The proposal codes on the newest round's ballot."""
        return list(queries.terms(self.round).costs)

    @cached_state
    def cast(self, login: str, *codes: str) -> None:
        """Cast a ballot for `codes` as `login`."""
        by, round_ = self.actor(login), self.round
        with begin_write(shared=True) as now:
            actions.cast(by, round_, Ballot(tuple(codes)), "", now)

    @cached_state
    def cast_many(self, ballots: Sequence[Sequence[str]], first: int = 1) -> None:
        """Cast the ballots as consecutive residents, starting with number `first`."""
        for n, codes in enumerate(ballots, start=first):
            self.cast(f"resident{n:02d}", *codes)

    @cached_state
    def close(self) -> Round:
        """Advance to the round's close, which also counts it, and return the round."""
        self.to(self.round.closes_at)
        return self.round

    def check(self) -> None:
        """Have every drawn voter confirm their ballot."""
        confirm_voters(self.app, self.round.code)
        self.to(self.clock.now())

    @cached_state
    def adopt(self) -> Round:
        """Check the round, adopt its result by council motion, let the scheduler post D3 and return the round."""
        from micro_projects.voting.hooks import result_decided

        self.check()
        with begin_write() as now:
            result_decided(self.round.id, "carry", self.actor("moderator"), now)
        self.to(self.clock.now())
        return self.round


def import_round(path, by):
    """Import a round file into the usual community and return the round's code."""
    counted = import_actions.read(path)
    place = place_queries.place("FT-LH")
    return import_batches.import_round(by, place, counted, import_actions.prepare_import(counted)).code
