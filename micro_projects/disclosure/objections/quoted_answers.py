"""Texts that an upheld objection copied from its answer, and that follow the answer's corrections."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import ClassVar

from sqlalchemy import tuple_

from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.queries import load_published
from micro_projects.disclosure.corrections.records import Difference
from micro_projects.disclosure.corrections.rows import RowRecord
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import answers
from micro_projects.disclosure.objections.models import ObjectionDecision


@dataclass
class QuotedAnswer(RowRecord):
    """It has one text, and is filed under the project whose notice was objected to. Nobody corrects it directly."""

    roles: ClassVar[frozenset[str]] = frozenset()

    copied_at: datetime
    """When the objection was upheld, which tells its answer from others in the same words."""

    def rebuild(self) -> Sequence[Difference]:
        """Apply the corrections of its answer to the text, in their order."""
        given = answers.load_answers(Notice.owner_code == self.code, ObjectionDecision.at == self.copied_at)
        is_own = tuple_(Correction.record_id, Correction.record_number).in_([answer.key for answer in given])
        history = load_published(Correction.kind == answers.KIND, is_own)
        changes = [change for published in history for change in published.facts.get("changes", ())]
        differences = []
        for field in self.list_fields():
            text = field.value
            for change in changes:
                if change["old_value"] == text and change["new_value"]:
                    text = change["new_value"]
            if text != field.value:
                differences.append(Difference(field, text))
        return differences
