"""Answers that staff published. Their rows never change, so pages read the corrected text from the log."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from sqlalchemy import ColumnElement

from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections import queries, rules
from micro_projects.disclosure.corrections.records import Correctable, Field
from micro_projects.disclosure.masks.rules import REDACTED, has_placeholder
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.subject import Subject

_MAX_TEXT = 5000
_HIDDEN = Refusal("answer_withheld", N_("该答复已隐藏或遮盖，不能更正。"), N_("请添加补充说明。"))


@dataclass
class AnswerText(Correctable):
    """Even a typo takes two people, since whoever mends it may be the one who was complained about."""

    roles = frozenset({"worker", "officer", "moderator", "finance", "district"})
    allows_clerical = False

    text: str
    """As pages show it."""
    about: SubjectRow

    def list_fields(self) -> Sequence[Field]:
        return [Field("answer", N_("答复"), "text", self.text, max_length=_MAX_TEXT)]

    def find_obstacle(self) -> Refusal | None:
        return _HIDDEN if has_placeholder(self.text) else None

    def list_interested(self) -> Collection[int]:
        """Leave out the asker, whose absence from the task would give a confidential objector away."""
        return interested_parties.in_any([Subject(self.about.kind, self.about.id)])


def load_corrected_answers(*conditions: ColumnElement[bool]) -> dict[tuple[int, int], str]:
    """Return the latest texts by the record's id and number. A redacted one does not bring the former back."""
    return {
        (correction.record_id, correction.record_number): (
            rules.read_new_values(facts.get("changes", ())).get("answer") or REDACTED
        )
        for correction, _log, facts, _entry in queries.load_published(*conditions)
    }
