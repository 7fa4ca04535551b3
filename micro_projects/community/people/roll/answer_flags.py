"""The ``--answer`` flags that settle what ``roll import`` cannot ask."""

from __future__ import annotations

from collections.abc import Sequence
from shlex import quote

from micro_projects.community.people.roll import namesake_rules
from micro_projects.community.people.roll.file_parser import ALL_NAMESAKES
from micro_projects.community.people.roll.import_comparison import Renewal
from micro_projects.community.people.roll.list_reader import Question
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.import_feedback import note

_KINDS = {"entry": "the resident of", "line": "the row for", "person": "the office holder"}


def suggest_for_questions(questions: Sequence[Question]) -> list[str]:
    """Return each question about a file, followed by a flag for each of its answers."""
    lines = []
    for question in questions:
        lines.append(note(question.prompt))
        lines += [
            _format_flag(question.key, answer, note(label)) for answer, label in question.options.items()
        ]
    return lines


def suggest_for_doubts(renewal: Renewal) -> list[str]:
    """Return each undecided namesake, followed by a flag for each person whom they may be."""
    lines = []
    for line, candidates in renewal.undecided:
        options = {
            candidate.answer: f"restore: {translate_message(renewal.returning.by_entry[candidate.number].describe())}"
            if candidate.kind == "removed"
            else f"is {_KINDS[candidate.kind]} {candidate.flat}"
            for candidate in candidates
        }
        options |= {namesake_rules.SOMEBODY_ELSE: "is somebody else", namesake_rules.LEAVE_OUT: "leave out"}
        lines += [
            f"{line.name} {line.household}",
            *(_format_flag(line.label, *option) for option in options.items()),
        ]
    if any(map(namesake_rules.is_about_namesakes, renewal.undecided)):
        lines += [
            _format_flag(ALL_NAMESAKES, namesake_rules.ALL_SAME, "one name is one person"),
            _format_flag(
                ALL_NAMESAKES, namesake_rules.SAME_IF_ALIKE, "only with the same phone or a similar flat"
            ),
        ]
    return lines


def _format_flag(key: str, answer: str, meaning: str) -> str:
    return f"  --answer {quote(f'{key}={answer}')}  {meaning}"
