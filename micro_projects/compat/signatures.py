"""Functions whose arguments changed after release 0.1.0, adapted to accept the old call as well as the current one."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

Function = Callable[..., Any]
F = TypeVar("F", bound=Function)


def _both(is_older: Function, older: Function) -> Callable[[Function], Function]:
    """Return a backward-compatibility decorator: calls for which `is_older(*args)` is true go through
    `older(function, *args)`, others straight to the function.
    """

    def reshape(today: Function) -> Function:
        """Wrap the current function so that it also accepts its old arguments."""

        @wraps(today)
        def call(*args: Any, **named: Any) -> Any:
            """Call the current function, through the adapter if the arguments have the old form."""
            return older(today, *args, **named) if is_older(*args, **named) else today(*args, **named)

        return call

    return reshape


def _to_one(today: Function, person_id: int, *args: Any, **named: Any) -> Any:
    """Call the current function with a single person id wrapped in a list."""
    return today([person_id], *args, **named)


def _discussion(
    today: Function, code: str, comment: Any, question: Any, said: Any = (), asked: Any = ()
) -> Any:
    """Call the current discussion page renderer `today` with old-style arguments, merging the separate comment and
    question forms and their errors.
    """
    from micro_projects.deliberation.discussion.comments.forms import SayingForm

    form = SayingForm(formdata=None, text=comment.text.data or question.text.data)
    return today(code, form, [*said, *asked])


def _cast(today: Function, round_: Any, form: Any, way: Any, receipt: Any) -> Any:
    """Call `today`, the current version of the ballot page function `cast`, with the four arguments of release
    0.1.0.
    """
    from micro_projects.web.context import now

    return today(round_, way, receipt, form.own_word(), now())


def _packs(today: Function, lines: Any) -> Any:
    """Call `today`, the current version of the notice printing function `packs`, with the flat list of cycle rule
    lines that release 0.1.0 passed.
    """
    from types import SimpleNamespace

    from flask_babel import gettext as _

    return today([SimpleNamespace(title=_("规则"), lines=lines)], None) if lines else []


def accept_single_claim(pay: F) -> F:
    """Decorate `demo.executing.pay` to also accept its old ``work, what, amount`` arguments instead of a list of
    them.
    """

    def is_old(*args: Any, **named: Any) -> bool:
        """Return whether the call has the four arguments of the old signature."""
        return len(args) + len(named) == 4

    def call(today: Function, stage: Any, work: Any, what: str, amount: Any) -> Any:
        """Call the demo's current payment step with the old single claim wrapped in a list."""
        return today(stage, [(work, what, amount)])

    return cast(F, _both(is_old, call)(pay))


def accept_code_keyword(see_through: F) -> F:
    """Decorate `demo.proposing.see_through` to also accept its old ``code=`` keyword."""

    def call(today: Function, stage: Any, code: str, **named: Any) -> Any:
        """Call the current demo function with the old ``code=`` keyword passed by position."""
        return today(stage, code, **named)

    return cast(F, _both(lambda *args, **named: "code" in named, call)(see_through))


_TO_ONE = _both(
    lambda *args, **named: "person_id" in named or any(isinstance(a, int) for a in args[:1]), _to_one
)
OLD_SIGNATURES: dict[str, dict[str, Callable[[Function], Function]]] = {
    "micro_projects.voting.code_letters": {"printed": _TO_ONE, "checked_in": _TO_ONE},
    "micro_projects.voting.paper_letters": {"handed_in": _TO_ONE},
    "micro_projects.voting.ballot_pages": {
        "cast": _both(lambda *args, **named: len(args) + len(named) == 4, _cast)
    },
    "micro_projects.notices.printing": {
        "packs": _both(lambda *args, **named: len(args) + len(named) == 1, _packs)
    },
    "micro_projects.deliberation.comment_views": {
        "discussion_page": _both(
            lambda *args, **named: "question" in named or any(hasattr(a, "validate") for a in args[2:3]),
            _discussion,
        )
    },
}
"""Module path in 0.1.0 → function → its adapter. Only importers of that path get the adapted function."""
