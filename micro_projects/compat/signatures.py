"""Functions whose arguments changed after release 0.1.0, adapted to accept the old call as well as the current one."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from micro_projects.kernel.arguments import accept_old_call

Function = Callable[..., Any]


def _to_one(today: Function, person_id: int, *args: Any, **named: Any) -> Any:
    """Call the current function with a single person id wrapped in a list."""
    return today([person_id], *args, **named)


def _discussion(
    today: Function, code: str, comment: Any, question: Any, said: Any = (), asked: Any = ()
) -> Any:
    """Call the current discussion page renderer `today` with old-style arguments, merging the separate comment and
    question forms and their errors.
    """
    from micro_projects.deliberation.discussion.comments.forms import CommentOrQuestionForm

    form = CommentOrQuestionForm(formdata=None, text=comment.text.data or question.text.data)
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


_TO_ONE = accept_old_call(
    lambda *args, **named: "person_id" in named or any(isinstance(a, int) for a in args[:1]), _to_one
)
OLD_SIGNATURES: dict[str, dict[str, Callable[[Function], Function]]] = {
    "micro_projects.voting.code_letters": {"printed": _TO_ONE, "checked_in": _TO_ONE},
    "micro_projects.voting.paper_letters": {"handed_in": _TO_ONE},
    "micro_projects.voting.ballot_pages": {
        "cast": accept_old_call(lambda *args, **named: len(args) + len(named) == 4, _cast)
    },
    "micro_projects.notices.printing": {
        "packs": accept_old_call(lambda *args, **named: len(args) + len(named) == 1, _packs)
    },
    "micro_projects.deliberation.comment_views": {
        "discussion_page": accept_old_call(
            lambda *args, **named: "question" in named or any(hasattr(a, "validate") for a in args[2:3]),
            _discussion,
        )
    },
}
"""Module path in 0.1.0 → function → its adapter. Only importers of that path get the adapted function."""
