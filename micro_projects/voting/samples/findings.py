"""What a reported vote check says, in the log, in the motion and on the pages."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from sqlalchemy import select

from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting.doubt import is_mostly_unconfirmed
from micro_projects.voting.rounds.models import RoundProject, WinnerMargin
from micro_projects.voting.samples import check_queries
from micro_projects.voting.samples.check_models import VoteCheck
from micro_projects.web.i18n.messages import Sentence, build_message

_TOTALS = N_(
    "随机核查%(asked)d张选票：%(confirmed)d张确认属实，%(unreached)d张未能核实，"
    "%(denied)d张被否认或查无此人（经复核成立%(denials_upheld)d张）。"
)
_NOBODY_ASKED = N_("需核查的选票只有%(population)d张，即使全部不实也不改变入选项目，因此无需询问投票人。")
_NOBODY_DRAWN = N_("需核查的选票只有%(population)d张，即使全部不实也不改变入选项目，因此没有抽查。")
_EXEMPT = N_(
    "全部%(total)d张选票中，有%(exempt)d张网上选票来自任职人员的账号，或此前核查已确认为本人使用的账号，无需核查。"
    "抽查和推算只针对其余%(population)d张。"
)
_OTHERS = N_("另有%(others_asked)d人声明没有投过票，经核实成立%(others_upheld)d人。")
_NO_DOUBT = N_("没有选票存疑，入选项目不变。")
_NOT_PROVEN = N_(
    "抽查不能发现所有问题：未查出的虚假选票估计不超过%(most_false)d张，票数接近的结果无法完全证实。"
)
_DOUBT = N_("据此，有%(doubt)d张选票存疑。")
_MOSTLY_UNCONFIRMED = N_("半数以上未获确认，按此比例，有%(doubt)d张选票存疑。")
_WINNER = N_("《%(title)s》（%(code)s）维持入选。")
_SAFE_WINNER = N_("《%(title)s》（%(code)s）要去掉%(margin)d张选票才可能落选，维持入选。")
_DOUBTED_WINNER = N_("《%(title)s》（%(code)s）去掉%(margin)d张选票就可能落选，不予确认。")
_REST = {
    "revote": N_("剩余资金由居民重新投票决定，未获确认和未入选的项目均可参加，不按名次递补。"),
    "council": N_("本批次已因选票存疑重新投过票，剩余资金改由议事会记名逐项表决，不按名次递补。"),
}

_WITHOUT_RULE = {
    "proven": N_(
        "%(totals)s至少%(margin)d张虚假选票才可能改变结果，核查已以95%%的把握排除这种情况，全部入选项目均不受影响。"
    ),
    "unproven": N_(
        "%(totals)s有95%%的把握认定虚假选票不超过%(most_false)d张，但不足以证实整个结果。%(safe)s"
    ),
    "repeat": N_("%(totals)s按此比例，虚假选票足以改变入选项目，本轮只能作废后重新投票。"),
}
"""With the next three, the findings of a check that release 2.0.0 drew."""
_PROVEN_WINNER = N_("即使如此，《%(title)s》（%(code)s）仍然入选。")
_NONE_PROVEN = N_("各入选项目均未得到证实。")
_WITH_MISSING = N_("有%(n)d人声明没有投过票，已从票差中扣减。%(findings)s")


def describe_findings(check: VoteCheck) -> list[Sentence]:
    """Return what a reported check found, a sentence for each winner, and what follows."""
    assert check.outcome is not None
    if check.rule is None:
        return [_describe_without_rule(check, check.outcome)]
    sentences = [*_describe_answers(check), *_describe_winners(check)]
    if check.outcome in _REST:
        sentences.append(build_message(_REST[check.outcome]))
    elif check.outcome == "unproven" and not check.doubt:
        sentences.append(build_message(_NOT_PROVEN, most_false=check.most_false))
    return sentences


def _describe_answers(check: VoteCheck) -> Iterator[Sentence]:
    totals = check_queries.count_answers(check)
    if check.exempt:
        total = check.exempt + check.population
        yield build_message(_EXEMPT, total=total, exempt=check.exempt, population=check.population)
    if totals["asked"]:
        yield build_message(_TOTALS, **totals)
    else:
        yield build_message(_NOBODY_DRAWN, population=check.population)
    if totals["others_asked"]:
        yield build_message(_OTHERS, **totals)
    if not check.doubt:
        yield build_message(_NO_DOUBT)
    elif is_mostly_unconfirmed(totals["asked"], totals["denials_upheld"], totals["unreached"]):
        yield build_message(_MOSTLY_UNCONFIRMED, doubt=check.doubt)
    else:
        yield build_message(_DOUBT, doubt=check.doubt)


def _describe_winners(check: VoteCheck) -> list[Sentence]:
    if not check.doubt:
        return [_name(_WINNER, project) for project in _list_safe_winners(check)]
    query = (
        select(RoundProject, WinnerMargin).join(WinnerMargin).where(RoundProject.round_id == check.round_id)
    )
    return [
        _name(_DOUBTED_WINNER if winner.is_in_doubt else _SAFE_WINNER, project, margin=winner.margin)
        for project, winner in db.session.execute(
            query.order_by(WinnerMargin.margin.desc(), RoundProject.place)
        )
    ]


def _describe_without_rule(check: VoteCheck, outcome: str) -> Sentence:
    safe = [_name(_PROVEN_WINNER, project) for project in _list_safe_winners(check)]
    findings = build_message(
        _WITHOUT_RULE[outcome] if check.drawn or outcome != "proven" else _NOBODY_ASKED,
        totals=build_message(_TOTALS, **check_queries.count_answers(check)),
        population=check.population,
        margin=check.margin,
        most_false=check.most_false,
        safe=safe if safe and outcome == "unproven" else build_message(_NONE_PROVEN),
    )
    missing = check.missing_ballots
    return build_message(_WITH_MISSING, n=missing, findings=findings) if missing else findings


def _list_safe_winners(check: VoteCheck) -> Sequence[RoundProject]:
    query = select(RoundProject).where(
        RoundProject.round_id == check.round_id, RoundProject.code.in_((check.safe_winners or "").split())
    )
    return db.session.scalars(query.order_by(RoundProject.place)).all()


def _name(msgid: str, project: RoundProject, **facts: int) -> Sentence:
    """The code beside the title lets hiding find this copy."""
    return build_message(msgid, code=project.code, title=project.current_title, **facts)
