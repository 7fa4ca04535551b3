"""A meeting as a disputed record: a member's own attendance and votes, or the whole of a paper record."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import cached_property

from flask_babel import gettext as _
from sqlalchemy import ColumnElement

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.inbox.disputes import rules as dispute_rules
from micro_projects.community.inbox.disputes.kinds import PersonalRecord
from micro_projects.community.inbox.disputes.models import IS_OPEN, OF_PAPER_RECORD, Dispute
from micro_projects.community.inbox.disputes.queries import Examiners, choose_examiners, list_disputes
from micro_projects.community.inbox.disputes.records import Question
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.office_queries import (
    list_administrators,
    load_barred_signers,
    load_reset_waits,
)
from micro_projects.deliberation.council.disputes import queries, rules
from micro_projects.deliberation.council.motions.repeat_votes import send_to_new_vote
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.queries import find_record
from micro_projects.deliberation.council.seats.member_queries import names_in
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions.models import CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import SessionState, load_session_state
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link, OpenRecord
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.i18n.messages import Sentence, build_message
lazy from micro_projects.deliberation.council.minutes import recount

_DISPUTED = N_("会议%(session)s到会名单中的一位成员反映纸面记录不实，将于%(due)s前核查。")
_DISPUTED_WITH_HOLD = N_("一位成员对提前或改日召开的会议%(session)s提出意见，最迟%(due)s核查，其间暂停审定。")
_DISPUTED_LATE = N_("一位成员对会议%(session)s逾期补录的记录提出意见，最迟%(due)s核查，其间暂停审定。")
_DISPUTED_UNANNOUNCED = N_("一位成员对补录的会议%(session)s提出意见，最迟%(due)s核查，其间暂停审定。")
_DISPUTED_CORRECTED = N_("一位成员对更正过时间的会议%(session)s提出意见，最迟%(due)s核查，其间暂停审定。")
_DECIDED = N_("会议%(session)s的纸面记录核查完毕：%(outcome)s。")
_BY_MEMBERS = N_("会议%(session)s的纸面记录没有可不回避的核查人，经两位其他成员核查：%(outcome)s。")


class DisputedMeeting(PersonalRecord):
    """What the minutes of a meeting on screen say about a member, or that a paper record lists them as absent."""

    repairing_roles = ("moderator",)
    repair_endpoint = "notices.show_corrections"
    consequence = N_("查实后，由召集人按核查结果更正，更正后办结。办理更正的人能看到您的答复。")

    @cached_property
    def session(self) -> CouncilSession:
        if self.dispute.session_id:
            return db.session.get_one(CouncilSession, self.dispute.session_id)
        return session_queries.session(
            db.session.get_one(Notification, self.dispute.letter_id).url.split("/")[2]
        )

    @cached_property
    def _state(self) -> SessionState:
        return load_session_state(self.session)

    @cached_property
    def _paper(self) -> PaperRecord | None:
        paper = find_record(self.session.id)
        return paper if paper and paper.confirmed else None

    @cached_property
    def _name(self) -> str:
        return people_queries.names([self.dispute.person_id])[self.dispute.person_id]

    @property
    def code(self) -> str:
        return self.session.code

    @property
    def answer_url(self) -> str:
        return f"/sessions/{self.code}/disputes"

    def prepare(self) -> None:
        """Make it a dispute of the paper record, if the member may raise one."""
        dispute = self.dispute
        dispute.session_id = self.session.id
        if self._paper and queries.may_dispute_paper(self.session, self._paper, dispute.person_id):
            dispute.kind, dispute.recorder_id = "paper_record", None
            dispute.holds_approval = queries.is_off_plan(self.session, self._paper)

    def name_person(self) -> str:
        return super().name_person() if self.dispute.about == "own" else ""

    def list_evidence(self) -> Sequence[tuple[str, Link]]:
        args = {"code": self.code}
        return [
            (_("会议纪要"), Link("council.minutes", args)),
            (_("更正记录"), Link(self.repair_endpoint, args)),
        ]

    def list_outcomes(self) -> list[str]:
        """An examiner calls it corrected only after a correction, and only if no stated facts can show it."""
        dispute = self.dispute
        is_judged = dispute.about != "own" or (dispute.outcome and not dispute.true_facts)
        corrected = ["corrected"] if is_judged and self._has_correction(dispute.at) else []
        return [*([] if dispute.outcome else ["stands"]), *corrected, "upheld", "marked"]

    def _has_correction(self, since: datetime) -> bool:
        corrections = (published.correction for published in list_published(self.code))
        return any(
            rules.may_repair(row.kind, self.dispute.about) and row.decided_at and row.decided_at >= since
            for row in corrections
        )

    @cached_property
    def _open_votes(self) -> dict[str, Motion]:
        """The votes in which the member could have taken part by name. On screen, nobody votes without checking in."""
        state, person_id = self._state, self.dispute.person_id
        motions = recount.list_open_votes(state, person_id) if self._paper or person_id in state.there else ()
        return {f"cast:{motion.id}:{person_id}": motion for motion in motions}

    def list_questions(self) -> Sequence[Question]:
        """Ask for the member's attendance and votes, by the names of the fields that correct them."""
        if self.dispute.about != "own":
            return ()
        state, person_id = self._state, self.dispute.person_id
        is_present = person_id in state.load_attendees()
        return [
            Question(
                f"present:{person_id}",
                _("实际到会情况"),
                rules.PRESENCE,
                "present" if is_present else "absent",
            ),
            *(
                Question(
                    name,
                    _("对第%(item)d项的实际投票", item=state.item_of(motion).number),
                    recount.CHOICES,
                    recount.read_choices(state, motion).get(person_id, recount.NO_VOTE) if is_present else "",
                )
                for name, motion in self._open_votes.items()
            ),
        ]

    def check_facts(self, facts: Mapping[str, str]) -> dict[str, str]:
        if self.dispute.about != "own":
            return {}
        person_id = self.dispute.person_id
        found = {f"present:{person_id}": facts.get(f"present:{person_id}", "")}
        if "present" in found.values():
            for name, motion in self._open_votes.items():
                item = self._state.item_of(motion).number
                require(facts.get(name), rules.VOTE_NEEDED, name=self._name, item=item)
                found[name] = facts[name]
        is_stated = all(found.values())
        was_corrected = self._has_correction(self.session.convened_at)
        require(is_stated and (was_corrected or not self._is_recorded(found)), rules.AS_RECORDED)
        return found

    def _is_recorded(self, facts: Mapping[str, str]) -> bool:
        return facts.items() <= {(question.name, question.recorded) for question in self.list_questions()}

    def find_repair_page(self, place_code: str) -> Link:
        """Lead straight to the attendance list if that is wrong, since it also takes an added member's votes."""
        facts = self.dispute.true_facts
        if self._is_recorded({name: value for name, value in facts.items() if name.startswith("present:")}):
            return super().find_repair_page(place_code)
        return Link("notices.correct_record", {"code": self.code, "kind": "attendance", "number": 1})

    def find_ending(self) -> str | None:
        facts = self.dispute.true_facts
        return "corrected" if facts and self._is_recorded(facts) else None

    def awaits_check(self) -> bool:
        dispute = self.dispute
        return not dispute.true_facts and self._has_correction(dispute.answered_at or dispute.at)

    def describe_finding(self) -> list[str]:
        """Return what the examiner found, for those who correct it. Earlier releases promised to keep that private."""
        dispute, facts = self.dispute, self.dispute.true_facts
        stated = [
            f"{question.label}{_('：')}{_(question.choices[facts[question.name]])}"
            for question in self.list_questions()
            if question.name in facts
        ]
        subject = dispute_rules.SUBJECTS.get(dispute.about, dispute_rules.KINDS[dispute.kind])
        heading = self._name if dispute.about == "own" else _(subject)
        return [
            heading,
            *stated,
            dispute.answer if facts or dispute.kind == "paper_record" else _(dispute.status),
        ]


class DisputedPaperRecord(DisputedMeeting):
    """A confirmed paper record. Its disputes are disclosed without a name, and can end in a new vote."""

    consequence = N_(
        "核查结果将公开，议事会和工作人员能看到您的答复。认定记录有误后，由召集人更正，更正后办结。仅在表决结果有误或会议未召开时，才须重新表决。"
    )

    @property
    def paper(self) -> PaperRecord:
        assert self._paper is not None
        return self._paper

    def find_examiners(self, scope: Scope) -> Examiners:
        """Return the officers who had no part in the meeting or else its members who had none in the record.

        Administrators, and accounts that one could have taken over, could have had a part under another name.
        """
        paper = self.paper
        barred = {
            self.dispute.person_id,
            paper.entered_by,
            paper.reviewed_by,
            *list_administrators(scope.now),
        }
        officers = barred.union(paper.proceedings.attendance, load_reset_waits(scope.actors, scope.now))
        # Of the new passwords, those from a council's own setting-up raise no doubt.
        unproven = load_unproven(list(scope.actors), scope.now).keys() & load_barred_signers(scope.now).keys()
        members = barred.union(unproven, scope.actors.keys() - names_in(self.session))
        offices = [frozenset({"officer", "district"})]
        return choose_examiners(scope, self.dispute, offices, officers, members, paper.entered_by)

    def describe(self, scope: Scope) -> OpenRecord:
        return OpenRecord(
            kind="session",
            code=self.code,
            title=_("议事会会议%(code)s", code=self.code),
            stage=N_("有成员提出记录不实"),
            place_id=self.session.place_id,
            page=Link("council.show_disputes", {"code": self.code}),
            cycle_id=self.session.cycle_id,
        )

    def list_evidence(self) -> Sequence[tuple[str, Link]]:
        return [
            (_("纸面记录和扫描件"), Link("council.review_record", {"code": self.code})),
            *super().list_evidence(),
        ]

    def list_outcomes(self) -> list[str]:
        return [*super().list_outcomes(), "void"]

    def announce_dispute(self, now: datetime) -> None:
        if self.session.announced_on:
            msgid = _DISPUTED_UNANNOUNCED
        elif queries.is_moved(self.session):
            msgid = _DISPUTED_WITH_HOLD
        elif self.paper.proceedings.late_reason:
            msgid = _DISPUTED_LATE
        else:
            msgid = _DISPUTED_CORRECTED if self.dispute.holds_approval else _DISPUTED
        message = build_message(msgid, session=self.code, due=self.dispute.due_at)
        disclose_about(self.session, "session.disputed", message, at=now, facts={"session": self.code})
        overseers = people_queries.holders(self.session.path, now, ("officer", "affairs"))
        self._tell_attendees(
            message, {holder.person_id for holder in overseers}, {self.dispute.person_id}, now
        )

    def announce_answer(self, by: Actor, now: datetime) -> None:
        if not self.dispute.ending:
            self._publish_outcome(now)

    def announce_ending(self, by: Actor, now: datetime) -> None:
        """A new vote also ends the record's other disputes."""
        dispute = self.dispute
        for other in self._list_disputes(IS_OPEN) if dispute.ending == "void" else ():
            other.outcome, other.ending, other.answer = "upheld", "void", dispute.answer
            other.answered_by = by.id if by.id != other.person_id else None
            other.agreed_by, other.answered_at, other.closed_at = dispute.agreed_by, now, now
        self._publish_outcome(now)
        if dispute.ending == "void":
            decisions = load_session_state(self.session).decisive()
            if motions := [
                motion for _item, motion, _choice in decisions if motion.state in ("carried", "lost")
            ]:
                send_to_new_vote(by, self.session, motions, now)

    def _list_disputes(self, *conditions: ColumnElement[bool]) -> Sequence[Dispute]:
        return list_disputes(Dispute.session_id == self.session.id, OF_PAPER_RECORD, *conditions)

    def _publish_outcome(self, now: datetime) -> None:
        dispute = self.dispute
        assert dispute.answered_by is not None
        names = people_queries.names(dispute.examiner_ids)
        facts: dict[str, object] = {
            "decided_by": mark_person_name(names[dispute.answered_by]),
            "dispute_outcome": dispute.ending or dispute.outcome,
            "session": self.code,
        }
        if dispute.agreed_by:
            facts["agreed_by"] = mark_person_name(names[dispute.agreed_by])
        disputes = self._list_disputes()
        if any(other.closed_at is None for other in disputes):
            facts["still_disputed"] = True
        msgid = _BY_MEMBERS if dispute.agreed_by else _DECIDED
        message = build_message(msgid, session=self.code, outcome=build_message(dispute.status))
        disclose_about(self.session, "session.dispute_decided", message, at=now, facts=facts)
        self._tell_attendees(message, {other.person_id for other in disputes}, set(), now)

    def _tell_attendees(self, message: Sentence, others: set[int], excluded: set[int], now: datetime) -> None:
        recipients = {self.paper.entered_by, *self.paper.proceedings.attendance, *others} - excluded
        send_notification(recipients, message, self.answer_url, now)
