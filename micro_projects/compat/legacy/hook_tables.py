"""Each package's former ``ANSWERS`` and ``LISTENS`` tables, derived from its ``BINDINGS``."""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module

from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.compat.legacy.calls import EVENTS, HOOKS
from micro_projects.compat.legacy.task_items import build_task_lister

Function = Callable[..., object]
_OLD_NAMES = {hook: (name, kind) for name, (hook, kind) in (HOOKS | EVENTS).items()}


def _build_tables(
    package: str,
) -> tuple[dict[tuple[str, str], Function], tuple[tuple[str, str, Function], ...]]:
    """Return a package's hook implementations by (name, kind) and its event listeners as (name, kind, function), in
    the format of earlier releases.
    """
    answers = {}
    listens = []
    for hook, key, function in import_module(f"micro_projects.{package}.hooks").BINDINGS:
        if hook in _OLD_NAMES:
            name, only_kind = _OLD_NAMES[hook]
            if name in EVENTS:
                listens.append((name, only_kind or key, function))
            else:
                answers[name, only_kind or key] = function
        elif hook is next_step_hookspecs.list_next_steps:
            answers.setdefault(("desk", key), build_task_lister(key))
        elif key == "round.need_not_vote":
            answers["need_not_vote", "round"] = function
    return answers, tuple(listens)


DELIVERY_ANSWERS, DELIVERY_LISTENS = _build_tables("community.messaging")
LETTERS_ANSWERS, LETTERS_LISTENS = _build_tables("community.inbox")
PEOPLE_ANSWERS, PEOPLE_LISTENS = _build_tables("community.people")
CYCLES_ANSWERS, CYCLES_LISTENS = _build_tables("cycles")
CONDUCT_ANSWERS, CONDUCT_LISTENS = _build_tables("deliberation.moderation")
COUNCIL_ANSWERS, COUNCIL_LISTENS = _build_tables("deliberation.council")
DISCUSSION_ANSWERS, DISCUSSION_LISTENS = _build_tables("deliberation.discussion")
FORUMS_ANSWERS, FORUMS_LISTENS = _build_tables("deliberation.forums")
VIEWPOINTS_ANSWERS, VIEWPOINTS_LISTENS = _build_tables("deliberation.viewpoints")
DISCLOSURE_ANSWERS, DISCLOSURE_LISTENS = _build_tables("disclosure")
BANK_ANSWERS, BANK_LISTENS = _build_tables("execution.bank")
FUNDS_ANSWERS, FUNDS_LISTENS = _build_tables("execution.funds")
EXECUTION_ANSWERS, EXECUTION_LISTENS = _build_tables("execution")
FOUNDING_ANSWERS, FOUNDING_LISTENS = _build_tables("onboarding")
FRONT_ANSWERS, FRONT_LISTENS = _build_tables("portal")
EXCHANGE_ANSWERS, EXCHANGE_LISTENS = _build_tables("neighbourhood.exchange")
NEIGHBOURHOOD_ANSWERS, NEIGHBOURHOOD_LISTENS = _build_tables("neighbourhood")
PROPOSALS_ANSWERS, PROPOSALS_LISTENS = _build_tables("proposals")
AUDITS_ANSWERS, AUDITS_LISTENS = _build_tables("supervision.audits")
EVALUATIONS_ANSWERS, EVALUATIONS_LISTENS = _build_tables("supervision.evaluations")
LIBRARY_ANSWERS, LIBRARY_LISTENS = _build_tables("supervision.library")
OVERSIGHT_ANSWERS, OVERSIGHT_LISTENS = _build_tables("supervision.oversight")
VOTING_ANSWERS, VOTING_LISTENS = _build_tables("voting")
