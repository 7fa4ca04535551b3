"""What has become of the visitor's proposal, and what they can do now."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.demo import phases
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.proposals.proposal.machine import STATES
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.voting.rounds import queries as round_queries

BY_PHASE = {
    "proposing": N_("您的提案已经提交，接下来由邻居附议、街道初审。"),
    "proposals_notice": N_("您的提案已获邻居附议并通过街道初审，现已列入第一次公开（提议公开）。"),
    "talking": N_("提议公开期满，您的提案已进入商议。如有疑问，工作人员会为您解答。"),
    "council": N_("您的提案已由街道核定价格，并提交议事会。"),
    "council_notice": N_("您的提案已由街道核定价格，议事会同意交付表决，现已列入第二次公开（商议公开）。"),
    "voting": N_("商议公开期满，您的提案已列入选票，居民正在投票。"),
    "counted": N_("您的提案已结束投票，结果待议事会确认。"),
    "result_notice": N_("您的提案经表决入选，现已列入第三次公开（决议公开）。"),
    "decided": N_("您的提案已通过街道审定，资金已预留。您作为提案人须回避，监督员由其他居民担任。"),
    "building": N_("监督员和承接单位均已选定，您的项目已开始实施。"),
    "in_use": N_("您的项目通过了验收，投入使用一段时间后将邀请居民评价。"),
    "evaluating": N_("您的项目已完工并完成验收和决算，现请居民评价。"),
    "ended": N_("居民评价已公开，您的项目已结项。"),
}
_SIMPLIFIED = {
    "proposals_notice": N_("您的提案金额较小，适用简易程序，正在进行第一次公开。"),
    "council_notice": N_("召集人已汇总大家的意见，正在进行第二次公开。接下来由议事会表决。"),
    "counted": N_("议事会通过了您的提案，结果即将公示。"),
    "result_notice": N_("议事会通过了您的提案，正在进行第三次公开。"),
    "building": N_("监督员已选定，社区正在实施您的项目。"),
}
_DELIVERED = {
    "service": N_("您提议的活动已举办，费用已核对，现请居民评价。"),
    "goods": N_("您提议购置的物品已到位，费用已核对，现请居民评价。"),
}
BY_STATE = {
    "draft": N_("您的提案仍为草稿，提交后方可办理。"),
    "pooled": N_("您的提案已存入项目库，等待下一批次。进入下一阶段时，社区将启动新批次。"),
    "screened_out": N_("您的提案未通过初审，理由详见提案页。"),
    "withdrawn": N_("您已撤回该提案，其他提案照常办理。"),
    "not_funded": N_("因得票不足或剩余资金不足，您的提案未能入选。"),
}
DROPPED_OUT = N_("您的提案在本批次不再继续办理，当前状态为“%(state)s”。")
_NOTICE_OVER = N_("公示期已满，您的提案可以进入下一阶段了。")
TERMINATED = N_("您的项目已终止，原因详见项目页。")
Offer = tuple[str, str]
"""An untranslated label and a URL."""


@dataclass(frozen=True, slots=True)
class Journey:
    """The visitor's proposal, with an untranslated sentence about it and the links to offer."""

    proposal: Proposal
    place: str
    sentence: str
    state_label: str
    offers: list[Offer]
    can_skip: bool


def describe_journey(proposal: Proposal, now: datetime) -> Journey:
    """Return what to tell a proposal's author."""
    position = phases.locate_proposal(proposal, now)
    offers = [*_offer_actions(proposal, position, now), *_offer_answers(proposal)]
    place = position.batch.url_args["place"]
    label = STATES[proposal.state]
    return Journey(
        proposal, str(place), _choose_sentence(proposal, now), label, offers, position.phase != "ended"
    )


def _choose_sentence(proposal: Proposal, now: datetime) -> str:
    """Return the sentence that says what last happened to a proposal."""
    phase = phases.find_phase(proposal)
    notice = phases.find_notice(proposal, phase)
    if notice and notice.ends_at and notice.ends_at <= now:  # during another role's skip
        return _NOTICE_OVER
    if proposal.simplified and phase in _SIMPLIFIED:
        return _SIMPLIFIED[phase]
    if phase == "evaluating" and proposal.kind in _DELIVERED:
        return _DELIVERED[proposal.kind]
    if proposal.state == "approved":
        return TERMINATED if project_queries.project(proposal.code).state == "terminated" else BY_PHASE[phase]
    return BY_STATE.get(proposal.state, DROPPED_OUT if phase == "ended" else BY_PHASE[phase])


def _offer_actions(proposal: Proposal, position: phases.Position, now: datetime) -> Iterator[Offer]:
    """Yield what the author can do in the present phase, the most important first."""
    phase = position.phase
    followed = position.proposal or proposal
    if proposal.state == "draft":
        yield N_("继续填写并提交"), f"/proposals/{proposal.code}/edit"
    if phase == "proposals_notice" and followed is proposal:
        yield N_("查看邻居留言"), f"/proposals/{proposal.code}/discussion"
    notice = phases.find_notice(followed, phase)
    if notice and notice.ends_at and now < notice.ends_at:
        yield N_("查看公示或提出异议"), position.url
    if phase == "talking":
        yield N_("向工作人员提问"), f"/proposals/{followed.code}/discussion"
    if label := {
        "council": N_("旁听议事会会议"),
        "voting": N_("我要投票"),
        "evaluating": N_("评价这个项目"),
    }.get(phase):
        yield label, position.url
    if phase == "building" and (supervised := oversight_queries.supervised_by(proposal.author_id)):
        yield (
            N_("以监督员身份记录巡查"),
            f"/projects/{project_queries.by_id(max(supervised)).code}/visits/new",
        )
    if proposal.state == "approved":
        if phase == "ended":
            yield N_("查看居民评价"), f"/projects/{proposal.code}/evaluation"
            yield from _offer_vote_result(proposal)
        yield N_("查看进展和付款"), f"/projects/{proposal.code}"
        if phase in ("in_use", "evaluating") and not project_queries.project(proposal.code).on_paper:
            yield N_("查看监督员巡查记录"), f"/projects/{proposal.code}/oversight"
    yield from _offer_neighbours(proposal, position, now)
    if proposal.state != "draft" and phases.find_phase(proposal) == "ended":
        yield N_("提交新提案"), phases.Position(position.batch, "proposing").url


def _offer_vote_result(proposal: Proposal) -> Iterator[Offer]:
    """Yield the result of the community's latest residents' vote, with which the story began."""
    for round_ in reversed(round_queries.in_states("counted", "adopted")):
        if round_.place_id == proposal.place_id and round_.resolve_by != "council":
            yield N_("查看居民投票的结果"), f"/rounds/{round_.code}/result"
            break


def _offer_neighbours(proposal: Proposal, position: phases.Position, now: datetime) -> Iterator[Offer]:
    """Yield a neighbour's proposal to support and project to supervise; authors may do neither for their own."""
    others = [
        other
        for other in proposal_queries.of_cycle(position.batch.id)
        if other.author_id != proposal.author_id
    ]
    for other in others:
        is_open = other.state in ("submitted", "seconded", "screened_in", "deliberating")
        if is_open and proposal.author_id not in seconding_queries.seconders(other.id):
            yield N_("附议邻居的提案"), f"/proposals/{other.code}"
            break
    for other in others:
        if (
            other.state == "approved"
            and now < oversight_queries.supervision(project_queries.project(other.code).id).consent_until
        ):
            yield N_("报名监督邻居的项目"), f"/projects/{other.code}/supervise"
            break


def _offer_answers(proposal: Proposal) -> Iterator[Offer]:
    """Until the proposal is approved, yield the answers to its author's latest question and objection."""
    if proposal.state == "approved":
        return
    asked = select(SubjectRow.code).join(Question, Question.proposal_id == SubjectRow.id)
    asked = asked.join(Answer, Answer.question_id == Question.id).where(
        Question.author_id == proposal.author_id
    )
    if code := db.session.scalar(asked.order_by(Question.id.desc())):
        yield N_("查看提问答复"), f"/proposals/{code}/discussion"
    objected = select(Objection.code).where(
        Objection.person_id == proposal.author_id, Objection.answer.is_not(None)
    )
    # Anybody can see these links, so a confidential objection is left out.
    if code := db.session.scalar(objected.where(~Objection.shielded).order_by(Objection.id.desc())):
        yield N_("查看异议答复"), f"/objections/{code}"
