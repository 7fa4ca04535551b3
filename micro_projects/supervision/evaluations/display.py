"""Display text for evaluation rounds and results."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.evaluations import rules
from micro_projects.supervision.evaluations.queries import EvaluationRound

VERDICTS = {
    True: (N_("已解决"), "done"),
    False: (N_("未解决"), "action"),
    None: (N_("回答人数不足，无法判断"), "ended"),
}
"""Verdict -> (label, colour tone)."""


class RoundDisplay(NamedTuple):
    course: EvaluationRound
    title: str
    sentence: str
    tone: str
    state: str
    open: bool


def describe_round(one: EvaluationRound, now: datetime) -> RoundDisplay:
    evaluation = one.evaluation
    number = (one.draw or one.evaluation).number  # type: ignore[union-attr]
    title = _("第二次居民评价") if number == 2 else _("首次居民评价")
    if evaluation is None:
        waiting_text = (
            _("已完成抽签，届时将邀请抽中的居民评价。")
            if one.lot and one.lot.drawn_at
            else _("公开号码产生后进行抽签，再邀请抽中的居民评价。")
        )
        return RoundDisplay(one, title, str(waiting_text), "waiting", _("尚未开始"), open=False)
    if evaluation.closed_at is None:
        text = _("评价进行中，已邀请%(asked)d位居民，截止后公布结果。", asked=evaluation.asked)
        if evaluation.selection == "open":
            text = _("评价进行中，全体居民均可参加，截止后公布结果。")
        elif one.draw is None and not evaluation.selection:
            text = _(
                "评价进行中，社区名册上的%(asked)d位居民均可参加，截止后公布结果。", asked=evaluation.asked
            )
        return RoundDisplay(one, title, str(text), "running", _("正在评价"), open=now < evaluation.closes_at)
    state, tone = VERDICTS[evaluation.solved]
    return RoundDisplay(
        one,
        title,
        result(evaluation) if one.draw or evaluation.selection else _describe_result_without_draw(evaluation),
        tone,
        _(state),
        open=False,
    )


def _describe_result_without_draw(evaluation: Evaluation) -> str:
    """The respondents chose themselves, so the sentence gives no estimate."""
    return str(
        _(
            "该次评价未抽签，社区名册上的%(asked)d位居民均可参加。共%(answers)d人回答，其中%(yes)d人认为问题已解决。",
            asked=evaluation.asked,
            answers=evaluation.answers or 0,
            yes=evaluation.yes or 0,
        )
    )


def result(made: Evaluation) -> str:
    if made.yes is None or not made.answers:
        return str(
            _(
                "共邀请%(asked)d人，仅%(answers)d人回答。因人数过少，无法判断问题是否解决，不公布比例。",
                asked=made.asked,
                answers=made.answers or 0,
            )
        )
    if made.invites_everybody:
        return str(
            _(
                "本次邀请了全部%(asked)d位居民，共%(answers)d人回答，其中%(yes)d人认为问题已解决。",
                asked=made.asked,
                answers=made.answers,
                yes=made.yes,
            )
        )
    low, high = rules.of_ten(made.yes, made.answers)
    return str(
        _(
            "邀请%(asked)d人，%(answers)d人回答，其中%(yes)d人认为问题已解决。"
            "据此推算，全体受益居民中，每10人约有%(low)d至%(high)d人认为已解决。",
            low=low,
            high=high,
            asked=made.asked,
            answers=made.answers,
            yes=made.yes,
        )
    )
