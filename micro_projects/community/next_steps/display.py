"""Next steps in the reader's language, for ``_parts/next_steps.html``."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _
from flask_babel import pgettext

from micro_projects.community.next_steps import rules
from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.task_labels import Button, find_label
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import Sentence, format_message

ROLE_LABELS = ROLES | {
    "author": N_("提案人"),
    "post_author": N_("作者本人"),
    "repairer": N_("代修单位"),
    "objector": N_("异议人"),
    "panel": N_("复核小组"),
    "trustee": N_("保管人"),
    "resident": N_("居民"),
    "partner": N_("共建单位"),
    "party": N_("当事人"),
}
"""Everybody who can be responsible for a step."""


@dataclass(frozen=True, slots=True)
class StepLine:
    step: NextStep
    what: str
    who: str
    """The responsible roles; empty if the step waits only for a date or another step."""
    blocked: list[str]
    waits_until: datetime | None
    ready: bool
    stuck: bool
    late: bool
    remedy: str
    remedy_who: str
    url: str
    """The form of the step or its remedy, if the reader can use it now."""

    @property
    def words(self) -> TaskWords:
        """Its short title and button; the button of a stuck step leads to the remedy."""
        words = word_task(self.step.what, self.step.facts, self.step.name)
        return replace(words, button=pgettext("task", Button.RESOLVE.value)) if self.stuck else words


@dataclass(frozen=True, slots=True)
class TaskWords:
    """A task in the reader's language, without codes."""

    title: str
    button: str
    detail: str
    """What the title leaves out; often empty."""
    sentence: str
    """All of it in one line, for lists."""


def word_task(what: str, facts: Mapping[str, object], name: str = "") -> TaskWords:
    """Translate the label of a step or chore. Another program's step may have none; its wording is then the title."""
    sentence = fill_message(what, facts)
    label = find_label(what, name)
    if label is None:
        return TaskWords(sentence, pgettext("task", Button.OPEN.value), "", sentence)
    title = pgettext("task", label.title)
    has_code = "%(code)" in what
    if label.detail is None:
        detail = "" if has_code or what == label.title else sentence
    else:
        detail = label.detail and fill_message(label.detail, facts)
    if has_code:
        sentence = " · ".join(filter(None, (title, detail)))
    return TaskWords(title, pgettext("task", label.button.value), detail, sentence)


def describe_steps(steps: Iterable[NextStep], reader: Actor | None, now: datetime) -> list[StepLine]:
    """Return a record's steps, most urgent first, without other people's optional ones. Runs no query."""
    shown = [step for step in steps if not step.optional or rules.is_task_of(step, reader, now)]
    shown.sort(key=lambda step: rules.rank_step(step, now, ZONE))
    return [describe_step(step, reader, now) for step in shown]


def describe_step(step: NextStep, reader: Actor | None, now: datetime) -> StepLine:
    """Translate a step, and link to its form if it is the reader's turn."""
    ready = step.is_ready(now)
    stuck = step.is_stuck(now)
    remedy = step.remedy if stuck else None
    return StepLine(
        step=step,
        what=fill_message(step.what, step.facts),
        who=format_roles(step.roles),
        blocked=[fill_message(condition, step.facts) for condition in step.blocked],
        waits_until=step.not_before if step.not_before and step.not_before > now else None,
        ready=ready,
        stuck=stuck,
        late=rules.is_late(step, now, ZONE),
        remedy=fill_message(remedy.what, step.facts) if remedy else "",
        remedy_who=format_roles(remedy.roles) if remedy else "",
        url=build_url(step.get_form(now)) if ready and rules.is_task_of(step, reader, now) else "",
    )


def format_roles(roles: frozenset[str]) -> str:
    """Return the translated names of roles, in a fixed order."""
    labels = dict.fromkeys(_(label) for role, label in ROLE_LABELS.items() if role in roles)
    return str(_("、")).join(labels)


def fill_message(msgid: str, facts: Mapping[str, object]) -> str:
    text: str = _(msgid)
    return format_message(text, Sentence(msgid, facts).kept(), language()) if "%(" in text else text


def build_url(page: Link) -> str:
    return url_for(page.endpoint, **page.args)
