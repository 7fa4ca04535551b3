"""Notes (补充说明): what two people publish beside a record when no correction fits."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.disclosure.corrections import queries, rules
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import build_message

_CHANGES_NOTHING = N_("本说明不改变已签署的文本、金额和表决结果。")
_NOTED = N_("%(code)s新增了一条补充说明，请查看。")


@dataclass
class Note(Correctable):
    """A note on a proposal, meeting or project. Notes add up, so that a later pair cannot replace an earlier one."""

    kind = "note"
    roles = frozenset({"worker", "officer", "moderator"})
    heading = N_("添加补充说明")
    announcement = N_("现公布%(code)s的%(record)s，内容附后。%(effects)s")
    allows_clerical = False
    needs_reason = False
    hint = N_("记录与实际情况不符又无法更正的，请写明实际情况。说明与原记录一并显示，并署两位经办人的姓名。")

    def list_fields(self) -> Sequence[Field]:
        return [Field("note", rules.NOTE, "text", "", max_length=rules.MAX_REASON)]

    def list_interested(self) -> Collection[int]:
        return interested_parties.in_any([Subject(self.subject.kind, self.subject.id)])

    def list_witnesses(self) -> Collection[int]:
        """Return the people who would know if the note were false; they are told of it."""
        return ()

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        return Assessment([build_message(_CHANGES_NOTHING)])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Tell the witnesses; pages read the note from the log."""
        people = set(self.list_witnesses()) - {by.id, edit.requester.id}
        inbox.send_notification(
            people, build_message(_NOTED, code=self.code), f"/corrections/{self.code}", now
        )


def list_own_note(endpoint: str, subject: SubjectRow) -> list[Correctable]:
    """Return the note of a subject that has nothing else to correct."""
    page = Link(endpoint, {"code": subject.code})
    return [Note(subject, subject.code, subject.id, build_message(rules.NOTE), page)]


def read_noted(subject: SubjectRow, recorded: Mapping[str, str]) -> dict[str, str]:
    """Return the recorded texts that have a note, with it. A redacted note, or one on another text, is left out."""
    noted = queries.load_new_values(subject.code, "location", "wording") if subject.is_corrected else {}
    return {
        name: noted[name]
        for name, text in recorded.items()
        if noted.get(name, text) != text and noted[name] == rules.annotate_place(noted[name], text)
    }


def read_location(subject: SubjectRow, recorded: str) -> str:
    return read_noted(subject, {"location": recorded}).get("location", recorded)
