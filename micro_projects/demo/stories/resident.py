"""The resident's story: from an idea to a finished project."""

from __future__ import annotations

from datetime import datetime

from flask import request, url_for

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import journey, phases
from micro_projects.demo.casting import Cast
from micro_projects.demo.stories.step import Step
from micro_projects.kernel.refusal import N_
from micro_projects.proposals import expired_drafts
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web import context

_STARTS = (
    "proposing",
    "proposals_notice",
    "council_notice",
    "result_notice",
    "decided",
    "evaluating",
    "ended",
)
"""The phase with which each step after the first begins."""
_TOTAL = len(_STARTS) + 1


def describe_start(cast: Cast, *, is_voting: bool = False) -> Step:
    """Return the step of a resident who has proposed nothing."""
    batch = next(
        batch for batch in cycle_queries.of_place(place_queries.place(cast.code).id) if batch.pack_hash
    )
    url = phases.Position(batch, "proposing").url
    if request.path == url and "example" in request.args:
        sentence = N_("示例已填好，可以直接提交。")
        return Step(1, _TOTAL, sentence, url, "", [(N_("自己写一件"), url)])
    sentence = (
        N_("请提交一件2万元以内的提案，体验办理全过程。")
        if batch.pack.procedure == "simplified"
        else N_("请围绕身边的事提交一件提案，体验办理全过程。")
    )
    if expired_drafts.over(batch, context.now()):
        sentence = N_("本批征集已截止。现在提交的提案先存入项目库，进入下一阶段时社区将启动新批次。")
    if is_voting:
        sentence = N_("您可以先为邻居的提案投票，再提出自己的提案。")
    label = N_("填入示例") if request.path == url else N_("填写提案")
    return Step(1, _TOTAL, sentence, f"{url}?example=1", label)


def describe_step(proposal: Proposal, now: datetime) -> Step:
    """Return the step that the visitor's proposal has reached."""
    progress = journey.describe_journey(proposal, now)
    reached = phases.PHASES[: phases.PHASES.index(phases.find_phase(proposal)) + 1]
    skip = N_("进入下一阶段"), url_for("demo.go_on", place=progress.place, proposal=proposal.code)
    return Step(
        number=1 if proposal.state == "draft" else 1 + sum(phase in reached for phase in _STARTS),
        total=_TOTAL,
        sentence=progress.sentence,
        url=url_for("proposals.proposal", code=proposal.code),
        label=N_("查看您的提案"),
        offers=progress.offers,
        simulation=skip if progress.can_skip and proposal.is_public else None,
        state=progress.state_label,
    )
