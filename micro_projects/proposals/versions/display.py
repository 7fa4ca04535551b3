"""Word-level differences between two proposal texts."""

from __future__ import annotations

from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel import word_diff
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, Text


class FieldChange(NamedTuple):
    label: str
    changes: list[word_diff.Change]


def field_changes(old: Text, new: Text) -> list[FieldChange]:
    fields = [(_(spec.label), getattr(old, name), getattr(new, name)) for name, spec in FIELD_SPECS.items()]
    fields += [
        (_("类别"), _(KINDS[old.kind]) if old.kind else "", _(KINDS[new.kind]) if new.kind else ""),
        (_("估算"), str(old.estimate or ""), str(new.estimate or "")),
    ]
    return [
        FieldChange(label, word_diff.changes(old_value, new_value))
        for label, old_value, new_value in fields
        if old_value != new_value
    ]
