"""Functions that take something else than in the first release: imported by their older path, they take that too.

Each entry is given today's function and makes one that knows both ways of being called (`moved.py` puts it in).
"""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any

Function = Callable[..., Any]


def _both(is_older: Function, older: Function) -> Callable[[Function], Function]:
    def reshape(today: Function) -> Function:
        @wraps(today)
        def call(*args: Any, **named: Any) -> Any:
            return older(today, *args, **named) if is_older(*args, **named) else today(*args, **named)

        return call

    return reshape


def _to_one(today: Function, person_id: int, *args: Any, **named: Any) -> Any:
    return today([person_id], *args, **named)


def _pay(today: Function, stage: Any, work: Any, what: str, amount: Any) -> Any:
    return today(stage, [(work, what, amount)])


def _see_through(today: Function, stage: Any, code: str, **named: Any) -> Any:
    return today(stage, code, **named)


def _discussion(
    today: Function, code: str, comment: Any, question: Any, said: Any = (), asked: Any = ()
) -> Any:
    from micro_projects.deliberation.discussion.comments.forms import SayingForm

    form = SayingForm(formdata=None, text=comment.text.data or question.text.data)
    return today(code, form, [*said, *asked])


def _cast(today: Function, round_: Any, form: Any, way: Any, receipt: Any) -> Any:
    from micro_projects.web.acting import now

    return today(round_, way, receipt, form.own_word(), now())


def _packs(today: Function, lines: Any) -> Any:
    from types import SimpleNamespace

    from flask_babel import gettext as _

    return today([SimpleNamespace(title=_("规则"), lines=lines)], None) if lines else []


_TO_ONE = _both(
    lambda *args, **named: "person_id" in named or any(isinstance(a, int) for a in args[:1]), _to_one
)
RESHAPED: dict[str, dict[str, Callable[[Function], Function]]] = {
    "voting.codes.letters": {"printed": _TO_ONE, "checked_in": _TO_ONE},
    "voting.paper.letters": {"handed_in": _TO_ONE},
    "voting.ballots.pages": {"cast": _both(lambda *args, **named: len(args) + len(named) == 4, _cast)},
    "disclosure.sheets.printing": {
        "packs": _both(lambda *args, **named: len(args) + len(named) == 1, _packs)
    },
    "demo.executing": {"pay": _both(lambda *args, **named: len(args) + len(named) == 4, _pay)},
    "demo.proposing": {"see_through": _both(lambda *args, **named: "code" in named, _see_through)},
    "deliberation.discussion.comments.views": {
        "discussion_page": _both(
            lambda *args, **named: "question" in named or any(hasattr(a, "validate") for a in args[2:3]),
            _discussion,
        )
    },
}
