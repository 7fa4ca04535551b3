"""Word what is unsure about a list as the questions that every import asks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from flask_babel import gettext as _

from micro_projects.execution.money.bank.comparison.line_checks import OPTIONS, Check, label_line
from micro_projects.execution.money.bank.comparison.line_rules import Doubt, Entry
from micro_projects.execution.money.bank.comparison.list_columns import PAYMENT_LIST
from micro_projects.execution.money.bank.comparison.list_reading import LINES, PaymentList
from micro_projects.kernel.refusal import Refused
from micro_projects.tables import Choices, Note
from micro_projects.tables.choices import READ
from micro_projects.web.import_feedback import locate_message, note
from micro_projects.web.import_questions import (
    MOST_ASKED,
    ColumnQuestions,
    ValueQuestion,
    build_column_questions,
)

MOST_SINGLY = 100
"""How many lines of a check have a question of their own. The page lists the rest, which share one answer."""


def build_questions(listed: PaymentList | Refused, choices: Choices) -> ColumnQuestions | None:
    questions = build_column_questions(PAYMENT_LIST, listed, choices)
    if questions is None:
        return None
    if len(questions.layouts) > 1:
        questions = replace(questions, kinds=[(READ, _("付款清单"))])
    if isinstance(listed, Refused):
        return questions
    asked, answers = listed.sorting.asked, listed.sorting.answers
    doubts = [*[doubt for doubt in asked if doubt not in answers][:MOST_ASKED], *answers]
    values = [_word_doubt(doubt, asked[doubt], answers.get(doubt, "")) for doubt in doubts]
    values = sorted([*values, *questions.values], key=lambda question: bool(question.answer))
    told = questions.choices.meanings.get(LINES, {})
    checks = [question for check in listed.checks for question in _word_check(check, told)]
    return replace(questions, values=[*checks, *values], blocked=not listed.is_settled)


def _word_check(check: Check, told: Mapping[str, str]) -> Iterator[ValueQuestion]:
    why = _(check.why)
    prompts = {
        label_line(line): locate_message(
            _("（%(why)s）%(typed)s", why=why, typed=line.written), [line.line], line.sheet
        )
        for line in check.lines[:MOST_SINGLY]
    }
    if len(check.lines) > 1:
        prompts[check.label] = _(
            "“%(why)s”共 %(n)d 行，未单独选择的统一按此处理", why=why, n=len(check.lines)
        )
    for label, prompt in prompts.items():
        yield ValueQuestion(LINES, "", label, OPTIONS, told.get(label, ""), prompt, fixed=True)


def _word_doubt(doubt: Doubt, entries: Sequence[Entry], answer: str) -> ValueQuestion:
    prompt = note(Note(doubt.why, {"typed": doubt.typed}))
    if entries:
        sheet = entries[0].sheet
        lines = [entry.line for entry in entries if entry.sheet == sheet]
        prompt = locate_message(prompt, lines, sheet)
        if others := len(entries) - len(lines):
            prompt = _("%(question)s（其他工作表另有 %(n)d 行）", question=prompt, n=others)
    return ValueQuestion(LINES, "", doubt.label, doubt.options, answer, prompt, fixed=True)
