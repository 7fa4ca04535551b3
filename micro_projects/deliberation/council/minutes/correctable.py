"""Correcting a meeting's time, venue, attendance, votes and scan, and the wording of its final minutes."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.people.office_queries import list_administrators
from micro_projects.deliberation.council.disputes.queries import list_unrepaired
from micro_projects.deliberation.council.disputes.records import DisputedMeeting
from micro_projects.deliberation.council.disputes.rules import PRESENCE, VOTE_NEEDED
from micro_projects.deliberation.council.minutes import rules
from micro_projects.deliberation.council.minutes.member_records import notify_members
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.motions import repeat_votes
from micro_projects.deliberation.council.paper_notices.rules import check_notice_day
from micro_projects.deliberation.council.paper_records import rules as paper_record_rules
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.queries import (
    NOTICE_BEFORE,
    find_record,
    require_unused_scan,
)
from micro_projects.deliberation.council.sessions import queries, state
from micro_projects.deliberation.council.sessions.actions import disclose_real_start
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    CouncilSession,
    Motion,
    QuorumCheck,
)
from micro_projects.deliberation.council.sessions.outcomes import is_decision
from micro_projects.deliberation.council.sessions.quotations import read_motion_text
from micro_projects.deliberation.council.sessions.rules import VOTES
from micro_projects.disclosure.corrections import clerical_rules
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.notes import Note
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Difference, Edit, Field
from micro_projects.disclosure.corrections.rules import NOTE
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.disclosure.departures.rules import is_as_announced
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.disclosure.notices.correctable import list_notices_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.deliberation.council.minutes import current_text, drafting_record, recount
lazy from micro_projects.deliberation.council.minutes.recount import Count, read_figures
lazy from micro_projects.deliberation.council.paper_notices.confirming import disclose_short_notice

NEW_VOTE = N_("第%(item)d项的法定人数或多数因此改变，原表决无效，重新表决。")
RESULTS_STAND = N_("按更正后的名单，各项表决的结果不变。")
SCAN_KEPT = N_("到会名单和表决结果不变。纪要所载的校验值属于原扫描件，原件留存备查。")
TELL_MEMBER = N_("会议%(session)s的记录已更正，请查看。")
RESULT_FIXED = Refusal(
    "minutes_result_fixed",
    N_("更正不得改动纪要中的票数、投票人和表决结果。"),
    N_(
        "如到会人员有误，请更正到会名单；如纸面记录的投票录入有误，请更正投票记录；其他情况请对公示提出异议。"
    ),
    422,
)
_RECOUNTED = N_(
    "第%(item)d项更正为赞成%(yes)d票、反对%(no)d票、弃权%(abstain)d票，结果不变，此前公示以此为准。"
)
_RESULT_CHANGES = Refusal(
    "votes_change_result",
    N_("更正后第%(item)d项的表决结果将改变，须重新表决。"),
    N_("请到会成员在会议页反映纸面记录不实，经核查后重新表决。"),
    422,
)
_HELD_TOO_EARLY = Refusal(
    "meeting_before_notice",
    N_("按更正后的时间，开会时公示%(notice)s尚未期满，表决不能成立。"),
    N_("请到会成员在会议页反映纸面记录不实，经核查后重新表决。"),
    422,
)
_NOT_TICKED = Refusal(
    "vote_of_absent",
    N_("%(name)s没有勾选到会，不能登记其投票。"),
    N_("请勾选到会，或把其投票改回“缺席”。"),
    422,
)
_AGAINST_FINDING = Refusal(
    "against_finding",
    N_("所填的%(name)s的到会或投票与核查结果不一致。"),
    N_("请按本页列出的核查结果填写；如核查结果有误，请核查人修改。"),
    422,
)
_ALL_CONCERNED = Refusal(
    "all_confirmers_concerned",
    N_("可以确认这项更正的人，其本人或同住人的记录都在更正之列，无人可以确认。"),
    N_("请分两次更正，每次留出一位与该次更正无关的确认人。"),
    422,
)
_CONFIRMERS = frozenset({"council_member", "moderator", "officer"})
_FIGURES = {**VOTES, "entitled": N_("有表决权人数"), "needed": N_("通过所需赞成票")}


@dataclass
class _SessionRecord(Correctable):
    roles = frozenset({"moderator", "worker"})

    session: CouncilSession
    minutes: Minutes

    @cached_property
    def _state(self) -> state.SessionState:
        return state.load_session_state(self.session)

    @cached_property
    def _record(self) -> drafting_record.Record:
        return drafting_record.read(self.session, self._state)

    def list_findings(self) -> Sequence[Sequence[str]]:
        return [DisputedMeeting(dispute).describe_finding() for dispute in list_unrepaired(self.session.id)]

    def _rebuild_paragraphs(
        self, values: Mapping[str, Any], fallen: Sequence[Motion] = ()
    ) -> list[Difference]:
        """Return each paragraph as last published, and as it reads after `values`; none if they are redacted."""
        if self.minutes.is_withheld:
            return []
        paragraphs = current_text.rebuild_minutes(
            self.minutes, self._record, self._find_present(values), values, [row.id for row in fallen]
        )
        names = list(self._state.named.values())
        return [
            Difference(
                Field(
                    f"paragraph-{number}",
                    N_("纪要段落"),
                    "text",
                    row.published,
                    f"{number}.",
                    5000,
                    names=names,
                ),
                row.text,
            )
            for number, row in enumerate(paragraphs, 1)
        ]

    @cached_property
    def _motions(self) -> list[Motion]:
        """The counted motions in the order of the minutes."""
        counted = [motion for motion in self._state.motions if motion.ayes is not None]
        return sorted(counted, key=lambda motion: (self._state.item_of(motion).number, motion.number))

    @cached_property
    def _present(self) -> set[int]:
        return self._state.load_attendees()

    def _find_present(self, values: Mapping[str, Any]) -> set[int]:
        return {
            person for person in self._state.named if values.get(f"present:{person}", person in self._present)
        }

    def _count_votes(self, motion: Motion, values: Mapping[str, Any]) -> Count:
        return recount.count_votes(self._record, motion, self._find_present(values), values)

    def _list_counts(self, values: Mapping[str, Any]) -> dict[Motion, Count]:
        """Return the new counts that differ from what the pages show."""
        counts = {motion: self._count_votes(motion, values) for motion in self._motions}
        return {
            motion: count
            for motion, count in counts.items()
            if (count.choices, count.figures)
            != (recount.read_choices(self._state, motion), read_figures(motion))
        }

    @cached_property
    def _figure_fields(self) -> dict[tuple[Motion, str], Field]:
        """The figures of each decision, by motion and key. Open data reads their corrections by these names."""
        return {
            (motion, key): Field(
                f"item-{item.number}-{position}-{key}",
                _FIGURES[key],
                "count",
                figure,
                f"{item.number}.",
                derived=True,
            )
            for item in self._state.items
            for position, motion in enumerate(filter(is_decision, self._state.motions_on(item)))
            for key, figure in read_figures(motion).items()
        }

    def _list_derived(self) -> list[Field]:
        paragraphs = [replace(field, derived=True) for field, _text in self._rebuild_paragraphs({})]
        return [*self._figure_fields.values(), *paragraphs]

    def _find_differences(self, values: Mapping[str, Any], fallen: Sequence[Motion] = ()) -> list[Difference]:
        """Return the figures and paragraphs that come out differently. Publishing a mask would make it permanent."""
        counts = self._list_counts(values)
        figures = [
            Difference(field, counts[motion].figures[key])
            for (motion, key), field in self._figure_fields.items()
            if motion in counts
        ]
        paragraphs = [row for row in self._rebuild_paragraphs(values, fallen) if not has_placeholder(row.new)]
        return [row for row in (*figures, *paragraphs) if row.new != row.field.value]

    def _assess_counts(
        self, edit: Edit, confirmers: frozenset[str], now: datetime, fallen: Sequence[Motion] = ()
    ) -> Assessment:
        """Announce the new counts, and rebuild the minutes."""
        self._require_as_found(edit)
        concerned = _list_concerned(edit)
        if len(concerned) > 1:
            holders = people_queries.holders(self.session.path, now, sorted(confirmers))
            others = {holder.person_id for holder in holders} - list_administrators(now) - {edit.requester.id}
            require(not others or others - with_households(concerned), _ALL_CONCERNED)
        effects = [
            build_message(
                _RECOUNTED,
                item=self._state.item_of(motion).number,
                **{key: count.figures[key] for key in VOTES},
            )
            for motion, count in self._list_counts(edit.values).items()
            if motion not in fallen and motion.state != "voided"
        ]
        derived = {field.name: new for field, new in self._find_differences(edit.values, fallen)}
        return Assessment(effects, derived, confirmers, concerned)

    def _require_as_found(self, edit: Edit) -> None:
        """Refuse a value that contradicts what the examiner of a member's dispute has found."""
        for dispute in list_unrepaired(self.session.id):
            for name in dispute.true_facts.keys() & edit.values.keys():
                new = edit.values[name]
                new = ("present" if new else "absent") if isinstance(new, bool) else new
                require(
                    new == dispute.true_facts[name],
                    _AGAINST_FINDING,
                    name=self._state.named[dispute.person_id],
                )

    def _store_counts(self, edit: Edit) -> None:
        """Keep the corrected choices beside the votes as entered."""
        for motion, count in self._list_counts(edit.values).items():
            thresholds = {key: count.figures[key] for key in ("entitled", "needed")}
            motion.corrected_json = json.dumps({**count.choices, **thresholds})

    def _tell_members(self, edit: Edit, now: datetime) -> None:
        """Tell everybody. Those whose attendance or vote changed get their new record, which they can dispute."""
        message = build_message(TELL_MEMBER, session=self.code)
        inbox.send_notification(self._state.named, message, f"/corrections/{self.code}", now)
        concerned = _list_concerned(edit)
        if concerned and self.minutes.stood_at:  # otherwise the final minutes tell them
            notify_members(self._state, now, only=concerned, recorder_id=edit.requester.id)


def _list_concerned(edit: Edit) -> set[int]:
    """Return the members whose attendance or vote an edit changes."""
    return {int(name.rpartition(":")[2]) for name in edit.values if ":" in name}


class MinutesText(_SessionRecord):
    """The final minutes. The signed text stays in the log."""

    kind = "minutes"
    hint = N_("此处仅更正文字。时间、地点、到会名单和投票请分别更正，纪要将随之重新生成。")

    def list_fields(self) -> Sequence[Field]:
        """Return the paragraphs on the agenda's items, unless they have hidden text. The others hold only values."""
        paragraphs = self._rebuild_paragraphs({})[2:-1]
        return [replace(field, value=text) for field, text in paragraphs if not has_placeholder(text)]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse an edit to what the minutes say of a vote."""
        for field in (field for field in self.list_fields() if field.name in edit.values):
            old = rules.extract_results(field.value)
            new = rules.extract_results(edit.values[field.name])
            require(clerical_rules.keeps_meaning(old, new, field.names), RESULT_FIXED)
        return Assessment(confirmers=_CONFIRMERS)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Tell the members; the minutes read their corrections from the log."""
        self._tell_members(edit, now)


class AttendanceList(_SessionRecord):
    """Who attended. The check-ins and votes stay as entered, but an absent member's votes no longer count."""

    kind = "attendance"
    hint = N_(
        "请按签到表勾选到会成员。如更正后，某项议题是否达到法定人数或是否通过的结论发生变化，该议题须重新表决。"
    )

    def list_fields(self) -> Sequence[Field]:
        """Return a box for each member, the votes of those who were left out, and what follows from them."""
        boxes = [
            Field(f"present:{person}", N_("到会"), "flag", person in self._present, name)
            for person, name in self._state.named.items()
        ]
        votes = [
            Field(
                name,
                N_("投票"),
                "choice",
                "absent",
                f"{self._state.item_of(motion).number}. {self._state.named[person]}",
                choices=(*recount.CHOICES.items(), ("absent", PRESENCE["absent"])),
            )
            for person, motions in self._unrecorded_votes.items()
            for name, motion in motions.items()
        ]
        return [*boxes, *votes, *self._list_derived(), *self._choice_fields.values()]

    @cached_property
    def _unrecorded_votes(self) -> dict[int, dict[str, Motion]]:
        """The votes that a paper record lacks for each member whom it omits, by field name.

        On screen nobody votes without checking in. The votes of a member who was struck off return by themselves.
        """
        hall = self._state
        omitted = hall.named.keys() - self._present - hall.there if self.minutes.on_paper else ()
        return {
            person: {
                f"cast:{motion.id}:{person}": motion
                for motion in recount.list_open_votes(hall, person)
                if person not in recount.read_choices(hall, motion)
            }
            for person in sorted(omitted)
        }

    def list_dependents(self) -> Mapping[str, Sequence[str]]:
        return {f"present:{person}": list(motions) for person, motions in self._unrecorded_votes.items()}

    def _require_votes(self, edit: Edit) -> None:
        """Take an added member together with their votes, or the minutes would say that they cast none."""
        for person, motions in self._unrecorded_votes.items():
            member = self._state.named[person]
            for name, motion in motions.items():
                if edit.values.get(f"present:{person}"):
                    require(
                        name in edit.values, VOTE_NEEDED, name=member, item=self._state.item_of(motion).number
                    )
                else:
                    require(name not in edit.values, _NOT_TICKED, name=member)

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Say which votes fall. Only those who can void a vote confirm such a correction."""
        self._require_votes(edit)
        fallen = self._list_fallen(edit)
        counted = self._assess_counts(
            edit, frozenset({"officer", "district"}) if fallen else _CONFIRMERS, now, fallen
        )
        items = sorted({self._state.item_of(motion).number for motion in fallen})
        effects = [build_message(NEW_VOTE, item=number) for number in items] or [build_message(RESULTS_STAND)]
        void = {field.name: "void" for motion, field in self._choice_fields.items() if motion in fallen}
        return replace(counted, effects=[*effects, *counted.effects], derived={**counted.derived, **void})

    @cached_property
    def _choice_fields(self) -> dict[Motion, Field]:
        """The outcome of each decision, by the name under which open data reads it."""
        return {
            motion: replace(
                field,
                name=field.name.removesuffix(key) + "choice",
                label=N_("结果"),
                type="choice",
                value=choice,
            )
            for (motion, key), field in self._figure_fields.items()
            if key == "yes" and (choice := state.choice_of(motion))
        }

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Count again, and send the items whose votes fall to a new vote."""
        fallen = self._list_fallen(edit)
        self._store_counts(edit)
        if fallen:
            repeat_votes.send_to_new_vote(by, self.session, fallen, now)
        self._tell_members(edit, now)

    def _list_fallen(self, edit: Edit) -> list[Motion]:
        """Return the deciding motions of the items in which a vote would not stand with these attendees."""
        declared = [motion for motion in self._motions if motion.state in ("carried", "lost")]
        opening = select(QuorumCheck.needed).filter_by(session_id=self.session.id, occasion="opening")
        could_open = len(self._find_present(edit.values)) >= (db.session.scalar(opening.limit(1)) or 0)
        item_ids = {
            motion.item_id
            for motion in declared
            if not (could_open and self._count_votes(motion, edit.values).stands)
        }
        return [motion for motion in declared if motion.item_id in item_ids and state.choice_of(motion)]


class _Proceedings(_SessionRecord):
    """The counts and minutes that follow from other corrections. Nobody types them."""

    kind = "proceedings"
    roles = frozenset()
    announcement = N_("%(code)s的%(record)s已按更正后的记录重新生成，原来的和更正后的内容附后。%(effects)s")

    def list_fields(self) -> Sequence[Field]:
        return ()

    def rebuild(self) -> Sequence[Difference]:
        """Count and draft again, with the motions that open data quotes."""
        published = correction_queries.load_new_values(self.code, self.kind)
        motions = []
        for item in self._state.items:
            name = f"item-{item.number}-0-text"
            old, new = published.get(name, item.text_zh), read_motion_text(item)
            if old and old != new and not has_placeholder(old + new) and not self._is_reduced(item):
                motions.append(Difference(Field(name, N_("动议"), "text", old, f"{item.number}."), new))
        return [*motions, *self._find_differences({})]

    def _is_reduced(self, item: AgendaItem) -> bool:
        return any(motion.reduced_to for motion in self._state.motions_on(item))

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        self._store_counts(edit)


class _TimeAndVenue(_SessionRecord):
    """When and where it was held. The clock recorded the times of a meeting on screen."""

    kind = "meeting"
    hint = N_("请按签字记录或实际情况填写，纪要和公示将随之重新生成。")

    def list_fields(self) -> Sequence[Field]:
        """Return the venue and, for a paper record, the day and hours."""
        venue = Field("venue", N_("地点"), "line", self.session.venue)
        reasons = [
            Field(departure.reason_field, N_("与计划不符的原因"), "line", departure.reason)
            for departure in list_departures(self.session.ref)
            if departure.reason and not has_placeholder(departure.reason)
        ]
        if not self.minutes.on_paper:
            return [venue, *reasons]
        start, end = self._read_times({})
        announced_on = self.session.announced_on
        return [
            Field("day", N_("日期"), "date", start.date()),
            Field("start", N_("开始时间"), "time", start.time()),
            Field("end", N_("结束时间"), "time", end.time()),
            *([Field("happened_on", N_("纸面通知日期"), "date", announced_on)] if announced_on else []),
            venue,
            *reasons,
            Field("starts_at", N_("实际开始时间"), "choice", start.isoformat(), derived=True),
        ]

    def _read_times(self, values: Mapping[str, Any]) -> tuple[datetime, datetime]:
        assert self.session.opened_at and self.session.ended_at
        start, end = (at.astimezone(ZONE) for at in (self.session.opened_at, self.session.ended_at))
        day = values.get("day", start.date())
        start, end = (
            datetime.combine(day, values.get(name, at.time().replace(second=0, microsecond=0)), ZONE)
            for name, at in (("start", start), ("end", end))
        )
        return start, end if end >= start else end + timedelta(days=1)

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse a time at which these members could not have decided these items."""
        if announced_on := edit.values.get("happened_on", self.session.announced_on):
            check_notice_day(announced_on, self._read_times(edit.values)[0].date())
        if not edit.values.keys() & {"day", "start", "end"}:
            return Assessment(confirmers=_CONFIRMERS)
        session, paper = self.session, self._record.paper
        assert paper is not None
        start, end = self._read_times(edit.values)
        if not announced_on:
            require(start >= session.convened_at, paper_record_rules.BEFORE_CALL, starts=session.convened_at)
        require(start < end <= paper.entered_at, paper_record_rules.WRONG_END)
        before, after = (
            {member.person_id for member in queries.members(session.place_id, day)}
            for day in (queries.day_of(session), start.date())
        )
        require(before == after, paper_record_rules.OTHER_MEMBERS)
        for item, _motion, _choice in self._state.decisive():
            running = select(Notice.code).join(NoticeSubject)
            running = running.where(
                NoticeSubject.subject_id == item.subject_id,
                Notice.kind == NOTICE_BEFORE.get(item.purpose, ""),
                Notice.ends_at > start,
                Notice.ends_at <= session.opened_at,
            )
            code = db.session.scalar(running.limit(1))
            require(code is None, _HELD_TOO_EARLY, notice=code)
        return Assessment(derived={"starts_at": start.isoformat()}, confirmers=_CONFIRMERS)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        session = self.session
        session.venue = edit.values.get("venue", session.venue)
        if "starts_at" in edit.values:
            session.opened_at, session.ended_at = self._read_times(edit.values)
        if session.announced_on:
            self._follow_paper_notice(edit, now)
        elif "starts_at" in edit.values:
            self._follow_start(edit, now)
        self._tell_members(edit, now)

    def _follow_paper_notice(self, edit: Edit, now: datetime) -> None:
        """Mark a notice that only the right days show to be short. A mark that is in the log follows by itself."""
        session = self.session
        session.starts_at = session.shown_start
        session.announced_on = edit.values.get("happened_on", session.announced_on)
        if not any("noticed" in row.arguments for row in list_departures(session.ref, as_signed=True)):
            disclose_short_notice(edit.requester, session, session.starts_at, now)

    def _follow_start(self, edit: Edit, now: datetime) -> None:
        """Disclose a departure that only the right time reveals. One that is in the log follows by itself."""
        session = self.session
        assert session.opened_at is not None
        signed = (row.arguments.get("announced") for row in list_departures(session.ref, as_signed=True))
        disclosed = next(filter(None, signed), None)
        announced = datetime.fromisoformat(disclosed["moment"]) if disclosed else session.starts_at
        is_moved = not is_as_announced(announced, session.opened_at, ZONE)
        session.starts_at = session.opened_at if is_moved else announced
        if is_moved and not disclosed:
            disclose_real_start(edit.requester, session, announced, edit.reason, (), now)


class _NamedVotes(_SessionRecord):
    """How members voted by a paper record. The counts follow from it, and no result may change (invariant 7)."""

    kind = "votes"
    hint = N_("请按签字记录更正各成员的投票，票数将重新计算。如某位成员没有到会，请更正到会名单。")

    def list_fields(self) -> Sequence[Field]:
        """Return each vote that stands or that an added attendee could cast, and what follows from them."""
        hall = self._state
        votes = []
        for motion in (motion for motion in self._motions if motion.state in ("carried", "lost")):
            item = hall.item_of(motion)
            cast = recount.read_choices(hall, motion)
            added = self._present - hall.there - hall.aside(item, motion)
            votes += [
                Field(
                    f"cast:{motion.id}:{person}",
                    N_("投票"),
                    "choice",
                    cast.get(person, recount.NO_VOTE),
                    f"{item.number}. {name}",
                    choices=tuple((recount.CHOICES if person in added else VOTES).items()),
                )
                for person, name in hall.named.items()
                if person in added or person in cast.keys() & self._present
            ]
        return [*votes, *self._list_derived()]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Count again, unless a result would change."""
        for motion, count in self._list_counts(edit.values).items():
            item = self._state.item_of(motion).number
            require(count.stands or motion.state == "voided", _RESULT_CHANGES, item=item)
        return self._assess_counts(edit, _CONFIRMERS, now)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        self._store_counts(edit)
        self._tell_members(edit, now)


@dataclass
class SignedScan(_SessionRecord):
    """The scan of a confirmed paper record. Neither file is public, as they bear signatures."""

    kind = "scan"
    allows_clerical = False
    hint = N_("请上传本次会议签字记录的扫描件。")

    paper: PaperRecord

    def list_fields(self) -> Sequence[Field]:
        return [Field("scan", N_("签字记录扫描件"), "file", self.paper.scan_id)]

    def list_interested(self) -> Collection[int]:
        """Return the absent members, who cannot know what was signed."""
        return self._state.named.keys() - self._state.there

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        require_unused_scan(self.session.id, edit.values["scan"])
        return Assessment([build_message(SCAN_KEPT)], confirmers=frozenset({"council_member", "officer"}))

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        self.paper.scan_id = edit.values["scan"]
        self._tell_members(edit, now)


class _SessionNote(Note):
    def list_witnesses(self) -> Collection[int]:
        return state.load_session_state(db.session.get_one(CouncilSession, self.record_id)).named


def list_session_records(subject: SubjectRow) -> list[Correctable]:
    """Return a session's note, its values once it has minutes, and those once final. Drafts take suggestions."""
    owner = (subject, subject.code, subject.id)
    note = _SessionNote(*owner, build_message(NOTE), Link("council.session", {"code": subject.code}))
    minutes = queries.minutes(subject.id)
    if minutes is None:
        return [note]
    session = db.session.get_one(CouncilSession, subject.id)
    page = Link("council.minutes", {"code": subject.code})
    records: list[Correctable] = [
        AttendanceList(*owner, build_message(N_("到会名单")), page, session, minutes),
        _TimeAndVenue(*owner, build_message(N_("会议时间和地点")), page, session, minutes),
        _Proceedings(*owner, build_message(N_("会议经过")), page, session, minutes),
    ]
    if minutes.stood_at and not minutes.is_withheld:
        records.append(MinutesText(*owner, build_message(N_("会议纪要")), page, session, minutes))
    if minutes.on_paper and (paper := find_record(session.id)) and paper.confirmed:
        records.append(SignedScan(*owner, build_message(N_("签字记录扫描件")), page, session, minutes, paper))
        records.append(_NamedVotes(*owner, build_message(N_("投票记录")), page, session, minutes))
    return [*records, note]


def list_quoting_records(subject: SubjectRow) -> list[Correctable]:
    """Return the notices of a session's items, or the minutes of the sessions that took up another subject."""
    if subject.kind == "session":
        return list_notices_about(
            db.session.scalars(select(AgendaItem.subject_id).filter_by(session_id=subject.id)).all()
        )
    session_ids = select(AgendaItem.session_id).filter_by(subject_id=subject.id)
    sessions = db.session.scalars(select(SubjectRow).where(SubjectRow.id.in_(session_ids))).all()
    return [
        record for row in sessions for record in list_session_records(row) if isinstance(record, _Proceedings)
    ]
