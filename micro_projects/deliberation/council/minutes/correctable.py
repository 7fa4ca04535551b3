"""Correcting who attended a meeting, its scan, miscopied votes and the wording of its final minutes."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from typing import Any

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.deliberation.council.minutes import actions, rules, sentence_templates
from micro_projects.deliberation.council.minutes.member_records import notify_members
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.motions import repeat_votes
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.queries import find_record, require_unused_scan
from micro_projects.deliberation.council.sessions import queries, state
from micro_projects.deliberation.council.sessions.models import CouncilSession, Motion, QuorumCheck
from micro_projects.deliberation.council.sessions.outcomes import is_decision
from micro_projects.deliberation.council.sessions.rules import VOTES, yes_needed
from micro_projects.disclosure.corrections import clerical_rules
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.actions import complete_correction
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.notes import Note
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.corrections.rules import NOTE
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.disclosure.notices.correctable import list_recounted_notices
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import Due, Job
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.i18n.messages import build_message

ATTENDANCE_PARAGRAPH = "paragraph-2"
ATTENDED = N_("经更正，应到%(base)d人，实到%(count)d人。到会：%(present)s。缺席：%(absent)s。")
NOT_CAST = N_("%(names)s没有到会，原来记在其名下的票不作数，票数已重新计算。")
_CAST_SECRETLY = N_("%(names)s没有到会，但无记名的票无法剔除，无记名表决保留原来的票数。")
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
_VOTE_SENTENCES = re.compile(
    r"在场有表决权\d+人，赞成达到\d+票为通过。赞成\d+票，反对\d+票，弃权\d+票。"  # zh only
    r"(?:(?:赞成|反对|弃权|在场未表态|两次唱名没有应答)：[^。]*。)*"  # zh only
    r"(?P<others>(?:表决时不在场：|在场没有投票的有)[^。]*。)?(?:(?:票数相同，)?未?通过。)?"  # zh only
)
_CONFIRMERS = frozenset({"council_member", "moderator", "officer"})
_THRESHOLDS = "在场有表决权%(entitled)d人，赞成达到%(needed)d票为通过。"  # zh only
_VOID = "表决无效，须重新表决。"  # zh only
_FIGURES = {**VOTES, "entitled": N_("有表决权人数"), "needed": N_("通过所需赞成票")}
_ABSENT = "absent:"
"""Put before the choice of a member who was not there, so that it returns if that was wrong too."""


@dataclass(frozen=True, slots=True)
class _Count:
    """A vote as it reads with the corrected attendance and choices."""

    choices: dict[int, str]
    figures: dict[str, int]
    """By the keys of `_FIGURES`. A secret vote keeps its own, as nobody knows which ballot to remove."""
    silent: set[int]
    stands: bool
    """Whether its result holds, however the added members or secret voters may have voted."""


@dataclass
class _SessionRecord(Correctable):
    roles = frozenset({"moderator", "worker"})

    session: CouncilSession
    minutes: Minutes

    @cached_property
    def _state(self) -> state.SessionState:
        return state.load_session_state(self.session)

    @cached_property
    def _paragraphs(self) -> dict[str, Field]:
        """The paragraphs as they read now; none if the minutes are redacted."""
        corrected = correction_queries.load_new_values(self.code)
        suggestions = [suggestion.row for suggestion in queries.suggestions(self.session.id)]
        readable = [row for row in suggestions if row.text == row.text_told]
        fields = {}
        for number, draft in enumerate(
            [] if self.minutes.is_withheld else actions.drafts_of(self.minutes), 1
        ):
            name = f"paragraph-{number}"
            signed = rules.paragraph_text_at(draft, [row for row in readable if row.paragraph == number])
            fields[name] = Field(
                name,
                N_("纪要段落"),
                "text",
                corrected.get(name, signed),
                f"{number}.",
                max_length=5000,
                names=list(self._state.named.values()),
                derived=name == ATTENDANCE_PARAGRAPH,
            )
        return fields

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

    def _read_choices(self, motion: Motion) -> dict[int, str]:
        votes = self._state.votes.get(motion.id, ())
        return motion.corrected_choices or {vote.person_id: vote.choice for vote in votes}

    def _count_votes(self, motion: Motion, values: Mapping[str, Any]) -> _Count:
        """Count a vote after the corrections so far, and after `values`."""
        session_state = self._state
        present = self._find_present(values)
        at = motion.declared_at
        assert at is not None
        aside = session_state.aside(session_state.item_of(motion), motion)
        counted = session_state.voted(motion) | {
            row.person_id
            for row in session_state.attendance
            if row.came_at <= at and (row.left_at is None or row.left_at > at) and not self.minutes.on_paper
        }
        removed = counted - aside - present
        added = present - session_state.there - aside
        entitled = (motion.entitled or 0) - len(removed) + len(added)
        needed = yes_needed(entitled, self.session.majority_share) if removed or added else motion.needed or 0
        choices = {
            person: ("" if person in present else _ABSENT)
            + values.get(f"cast:{motion.id}:{person}", choice.removeprefix(_ABSENT))
            for person, choice in self._read_choices(motion).items()
        }
        if motion.form == "secret":
            figures = _read_figures(motion)
            fewest = figures["yes"] - len(removed)
        else:
            figures = {key: list(choices.values()).count(key) for key in VOTES}
            figures |= {"entitled": entitled, "needed": needed}
            fewest = figures["yes"]
        holds = fewest >= needed if motion.state == "carried" else figures["yes"] + len(added) < needed
        silent = (counted & present) - aside - choices.keys()
        return _Count(choices, figures, silent, holds and entitled >= (motion.quorum or 0))

    def _list_counts(self, edit: Edit) -> dict[Motion, _Count]:
        """Return the new counts that differ from what the pages show."""
        counts = {motion: self._count_votes(motion, edit.values) for motion in self._motions}
        return {
            motion: count
            for motion, count in counts.items()
            if (count.choices, count.figures) != (self._read_choices(motion), _read_figures(motion))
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
            for key, figure in _read_figures(motion).items()
        }

    def _list_derived(self) -> list[Field]:
        paragraphs = [replace(field, derived=True) for field in self._paragraphs.values()]
        return [*self._figure_fields.values(), *paragraphs]

    def _assess_counts(
        self, edit: Edit, confirmers: frozenset[str], fallen: Sequence[Motion] = ()
    ) -> Assessment:
        """Announce the new counts, and reword the minutes."""
        counts = self._list_counts(edit)
        effects = [
            build_message(
                _RECOUNTED,
                item=self._state.item_of(motion).number,
                **{key: count.figures[key] for key in VOTES},
            )
            for motion, count in counts.items()
            if motion not in fallen and motion.state != "voided"
        ]
        derived: dict[str, Any] = {
            field.name: counts[motion].figures[key]
            for (motion, key), field in self._figure_fields.items()
            if motion in counts and counts[motion].figures[key] != field.value
        }
        texts = {name: field.value for name, field in self._paragraphs.items()}
        places = [(name, match) for name, text in texts.items() for match in _VOTE_SENTENCES.finditer(text)]
        located = list(zip(self._motions, places, strict=True)) if len(places) == len(self._motions) else []
        for motion, (name, match) in reversed(located):  # so that earlier offsets hold
            text = derived.get(name, texts[name])
            if (motion in counts or motion in fallen) and not has_placeholder(text):
                words = self._describe_count(motion, self._count_votes(motion, edit.values))
                is_void = motion in fallen or motion.state == "voided"
                result = _VOID if is_void else sentence_templates.RESULT[motion.state]
                rest = text[match.end() :].removeprefix(_VOID)
                derived[name] = f"{text[: match.start()]}{words}{match['others'] or ''}{result}{rest}"
        return Assessment(effects, derived, confirmers)

    def _describe_count(self, motion: Motion, count: _Count) -> str:
        votes = self._state.votes.get(motion.id, ())
        groups = {
            template: [vote.name for vote in votes if count.choices[vote.person_id] == key]
            for key, template in sentence_templates.BY_NAME.items()
        }
        if template := sentence_templates.SILENT.get(motion.form):
            groups[template] = [name for person, name in self._state.named.items() if person in count.silent]
        return (_THRESHOLDS + sentence_templates.COUNTED) % count.figures + "".join(
            build_message(template, names={"names": names}).chinese()
            for template, names in groups.items()
            if names
        )

    def _store_counts(self, edit: Edit) -> None:
        """Keep the corrected choices beside the votes as entered."""
        for motion, count in self._list_counts(edit).items():
            thresholds = {key: count.figures[key] for key in ("entitled", "needed")}
            motion.corrected_json = json.dumps({**count.choices, **thresholds})

    def list_outdated(self, edit: Edit) -> Sequence[tuple[Correctable, Mapping[str, Any]]]:
        """Return the notices that print the counts."""
        counts = {
            item.subject_id: _read_figures(motion)
            for item, motion, _choice in self._state.decisive()
            if item.subject_id and motion.corrected_json
        }
        return list_recounted_notices(self.code, counts)

    def _tell_members(self, edit: Edit, now: datetime) -> None:
        """Tell everybody. Those whose attendance or vote changed get their new record, which they can dispute."""
        message = build_message(TELL_MEMBER, session=self.code)
        inbox.send_notification(self._state.named, message, f"/corrections/{self.code}", now)
        concerned = {int(name.rpartition(":")[2]) for name in edit.values if ":" in name}
        if concerned and self.minutes.stood_at:  # otherwise the final minutes tell them
            notify_members(self._state, now, only=concerned, recorder_id=edit.requester.id)


def _read_figures(motion: Motion) -> dict[str, int]:
    return dict(zip(_FIGURES, (*motion.counts, *motion.thresholds), strict=True))


class MinutesText(_SessionRecord):
    """The final minutes. The signed text stays in the log."""

    kind = "minutes"
    hint = N_("票数和表决结果不能在此更正。")

    def list_fields(self) -> Sequence[Field]:
        """Return the paragraphs, except those with hidden text: a correction would make its mask permanent."""
        return [field for field in self._paragraphs.values() if not has_placeholder(field.value)]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse an edit to what the minutes say of a vote."""
        for name, text in edit.values.items():
            field = self._paragraphs[name]
            old = rules.extract_results(field.value)
            new = rules.extract_results(text)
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
        """Return a box for each member, and what follows from them."""
        boxes = [
            Field(f"present:{person}", N_("到会"), "flag", person in self._present, name)
            for person, name in self._state.named.items()
        ]
        return [*boxes, *self._list_derived()]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Say which votes fall. Only those who can void a vote confirm such a correction."""
        present = self._find_present(edit.values)
        names = self._state.named
        paragraph = build_message(
            ATTENDED,
            base=len(names),
            count=len(present),
            present={"names": [name for person, name in names.items() if person in present] or ["—"]},
            absent={"names": [name for person, name in names.items() if person not in present] or ["—"]},
        ).chinese()
        for template, voters in (
            (NOT_CAST, {vote.person_id for votes in self._state.votes.values() for vote in votes}),
            (_CAST_SECRETLY, set().union(*self._state.marks.values())),
        ):
            if absent := [name for person, name in names.items() if person in voters - present]:
                paragraph += build_message(template, names={"names": absent}).chinese()
        fallen = self._list_fallen(edit)
        counted = self._assess_counts(
            edit, frozenset({"officer", "district"}) if fallen else _CONFIRMERS, fallen
        )
        items = sorted({self._state.item_of(motion).number for motion in fallen})
        effects = [build_message(NEW_VOTE, item=number) for number in items] or [build_message(RESULTS_STAND)]
        derived = {ATTENDANCE_PARAGRAPH: paragraph} if self._paragraphs else {}
        return Assessment([*effects, *counted.effects], {**derived, **counted.derived}, counted.confirmers)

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


class _Recount(AttendanceList):
    """The counts that follow from the attendance as already corrected. Fallen votes were repeated at the time."""

    announcement = N_("系统按此前更正并确认的%(record)s，重新计算了%(code)s的票数。%(effects)s")

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Count again."""
        return self._assess_counts(edit, _CONFIRMERS)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store the counts, and tell the members."""
        self._store_counts(edit)
        self._tell_members(edit, now)


class _NamedVotes(_SessionRecord):
    """How members voted by a paper record. The counts follow from it, and no result may change (invariant 7)."""

    kind = "votes"
    hint = N_("请按签字记录更正各成员的投票，票数将重新计算。如某位成员没有到会，请更正到会名单。")

    def list_fields(self) -> Sequence[Field]:
        """Return each vote that stands, and what follows from them."""
        votes = [
            Field(
                f"cast:{motion.id}:{vote.person_id}",
                N_("投票"),
                "choice",
                self._read_choices(motion)[vote.person_id],
                f"{self._state.item_of(motion).number}. {vote.name}",
                choices=tuple(VOTES.items()),
            )
            for motion in self._motions
            if motion.state in ("carried", "lost")
            for vote in self._state.votes.get(motion.id, ())
            if vote.person_id in self._present
        ]
        return [*votes, *self._list_derived()]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Count again, unless a result would change."""
        for motion, count in self._list_counts(edit).items():
            item = self._state.item_of(motion).number
            require(count.stands or motion.state == "voided", _RESULT_CHANGES, item=item)
        return self._assess_counts(edit, _CONFIRMERS)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Count again, and tell the members."""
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
        """Return the scan."""
        return [Field("scan", N_("签字记录扫描件"), "file", self.paper.scan_id)]

    def list_interested(self) -> Collection[int]:
        """Return the absent members, who cannot know what was signed."""
        return self._state.named.keys() - self._state.there

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Say what stays."""
        require_unused_scan(self.session.id, edit.values["scan"])
        return Assessment([build_message(SCAN_KEPT)], confirmers=frozenset({"council_member", "officer"}))

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Replace the scan and tell the members."""
        self.paper.scan_id = edit.values["scan"]
        self._tell_members(edit, now)


class _SessionNote(Note):
    def list_witnesses(self) -> Collection[int]:
        """Return the members."""
        return state.load_session_state(db.session.get_one(CouncilSession, self.record_id)).named


def list_session_records(subject: SubjectRow) -> list[Correctable]:
    """Return a session's note, its attendance once it has minutes, and those once final. Drafts take suggestions."""
    owner = (subject, subject.code, subject.id)
    note = _SessionNote(*owner, build_message(NOTE), Link("council.session", {"code": subject.code}))
    minutes = queries.minutes(subject.id)
    if minutes is None:
        return [note]
    session = db.session.get_one(CouncilSession, subject.id)
    page = Link("council.minutes", {"code": subject.code})
    records: list[Correctable] = [
        AttendanceList(*owner, build_message(N_("到会名单")), page, session, minutes)
    ]
    if minutes.stood_at and not minutes.is_withheld:
        records.append(MinutesText(*owner, build_message(N_("会议纪要")), page, session, minutes))
    if minutes.on_paper and (paper := find_record(session.id)) and paper.confirmed:
        records.append(SignedScan(*owner, build_message(N_("签字记录扫描件")), page, session, minutes, paper))
        records.append(_NamedVotes(*owner, build_message(N_("投票记录")), page, session, minutes))
    return [*records, note]


def _list_corrected_sessions(now: datetime) -> list[Due]:
    query = select(Correction.code, func.min(Correction.requested_at)).where(_IS_OF_ATTENDANCE)
    return [Due(code, at) for code, at in db.session.execute(query.group_by(Correction.code))]


def _recount(due: Due, now: datetime) -> None:
    source = correction_queries.list_published(due.key, AttendanceList.kind)[-1].correction
    record = correction_queries.get_record(due.key, AttendanceList.kind)
    assert isinstance(record, AttendanceList)
    owner = (record.subject, record.code, record.record_id, record.label, record.page)
    complete_correction(source, _Recount(*owner, record.session, record.minutes), now)


_IS_OF_ATTENDANCE = Correction.accepted & (Correction.kind == AttendanceList.kind)
RECOUNT_JOB = Job("session.recount", _list_corrected_sessions, _recount, among=_IS_OF_ATTENDANCE)
"""Releases before 1.5.0 corrected attendance without counting the votes again."""
