"""Find the people with a conflict of interest in subjects, through each kind's hook."""

from __future__ import annotations

from collections.abc import Iterable

from micro_projects.community.audit_trail import hookspecs
from micro_projects.kernel.subject import Subject


def find_by_subject(subjects: Iterable[Subject]) -> dict[int, set[int]]:
    """Return who has a conflict of interest, by subject id. Kinds without a hook are omitted."""
    by_kind: dict[str, list[int]] = {}
    for subject in subjects:
        by_kind.setdefault(subject.kind, []).append(subject.id)
    by_subject: dict[int, set[int]] = {}
    for kind, ids in by_kind.items():
        if len(ids) > 1 and hookspecs.find_interested_people_in_bulk.is_implemented(kind):
            by_subject |= hookspecs.find_interested_people_in_bulk(kind, ids)
        elif hookspecs.find_interested_people.is_implemented(kind):
            by_subject |= {
                subject_id: set(hookspecs.find_interested_people(kind, subject_id)) for subject_id in ids
            }
    return by_subject


def in_any(subjects: Iterable[Subject]) -> set[int]:
    """Return the ids of people with a conflict of interest in any of the subjects."""
    return set().union(*find_by_subject(subjects).values())
