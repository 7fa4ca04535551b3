"""Chinese and English messages for the recount of the council's votes, merged into `messages.WORDS`."""

from __future__ import annotations

from collections.abc import Mapping

COUNCIL: Mapping[str, tuple[str, str]] = {
    "carried_not_funded": (
        "%(proposal)s已在会议%(session)s上通过且预算充足，但未入选",
        "%(proposal)s was passed at meeting %(session)s and fits the budget, but was not funded",
    ),
    "council_overfunded": (
        "%(round)s入选的项目超出预算，或者互相排斥",
        "the projects funded in %(round)s exceed its budget or exclude each other",
    ),
    "reduced_otherwise": (
        "%(proposal)s公示的金额与会议%(session)s表决的不一致",
        "The amount published for %(proposal)s is not the one voted on at meeting %(session)s",
    ),
    "funded_but_lost": (
        "%(proposal)s未在会议%(session)s上通过，但已入选",
        "%(proposal)s was not passed at meeting %(session)s, but was funded",
    ),
    "minutes_disputed": (
        "成员对该纸质记录的异议尚未处理，或记录已因异议作废；其中的表决不能作为依据",
        "a member disputed this paper record, and it is unresolved or void; do not rely on its votes",
    ),
    "minutes_reworded": (
        "纪要第%(paragraph)s段的到会或表决情况在签署前改写过；只重算了原文，请对照阅读",
        "the attendance or vote in paragraph %(paragraph)s was reworded before signing; only the draft was recounted",
    ),
    "minutes_unread": (
        "纪要正文已遮盖或无法识别：只核对了票数，没有按姓名重算",
        "the minutes are redacted or cannot be parsed: totals were checked, but names were not recounted",
    ),
    "recusal_undated": (
        "第%(item)s项：%(name)s既有投票记录又有回避记录，纪要未注明先后",
        "item %(item)s: %(name)s both voted and was recused, and the minutes do not say in which order",
    ),
    "session_quorum": ("会议开始时不足法定人数", "the meeting opened without a quorum"),
    "vote_base": (
        "第%(item)s项：应到人数比开会时少，纪要里的回避不足以说明原因",
        "item %(item)s: fewer members were counted than the recusals in the minutes explain",
    ),
    "vote_check_rule": (
        "%(round)s投票核查的人数或结论，与按公布的数字重算的结果不符",
        "the calls or conclusions of the check of %(round)s do not follow from its published figures",
    ),
    "vote_check_totals": (
        "%(round)s应核查一次，共%(size)s张选票，公布的数字与此不符",
        "%(round)s must be checked once, on %(size)s ballots; the published totals do not agree",
    ),
    "vote_not_checked": (
        "%(round)s确认结果时，未等待投票核查，或未如实注明核查情况",
        "%(round)s was adopted without waiting for the vote check, or without stating its true outcome",
    ),
    "vote_count": (
        "第%(item)s项：“%(what)s”记为%(said)s票，按姓名重算为%(right)s票",
        "item %(item)s: %(said)s “%(what)s” votes were declared, but %(right)s are named",
    ),
    "vote_fell": (
        "第%(item)s项：按更正后的到会名单，这次表决不能成立，应以重新表决为准",
        "item %(item)s: this vote does not stand with the corrected attendance; only a new vote counts",
    ),
    "vote_not_minuted": (
        "第%(item)s项：纪要正文里找不到与数据一致的表决",
        "item %(item)s: no vote in the text of the minutes matches the entry's data",
    ),
    "vote_quorum": ("第%(item)s项：表决时不足法定人数", "item %(item)s: the vote had no quorum"),
    "vote_result": (
        "第%(item)s项：表决结果与票数不符",
        "item %(item)s: the result does not follow from the votes",
    ),
    "vote_rules": (
        "第%(item)s项：所用的法定人数和通过比例与已收录的实施细则均不符，请查明会议依据的细则",
        "item %(item)s: the quorum and majority match none of the batch rules included; ask which rules applied",
    ),
    "vote_secret": (
        "第%(item)s项是无记名表决：只核对了法定人数和结果与所报票数相符，选票不能重算",
        "item %(item)s was a secret vote: quorum and result were checked against its totals, which cannot be recounted",
    ),
    "vote_too_many": (
        "第%(item)s项：票数或有表决权的人数多于到会人数",
        "item %(item)s: there are more votes or voters than members present",
    ),
    "voter_absent": (
        "第%(item)s项：%(name)s不在到会名单里",
        "item %(item)s: %(name)s is not listed as attending",
    ),
    "voter_recused": (
        "第%(item)s项：%(name)s应当回避，但参与了表决",
        "item %(item)s: %(name)s voted although recused",
    ),
    "voter_twice": (
        "第%(item)s项：%(name)s出现了不止一次",
        "item %(item)s: %(name)s is named more than once",
    ),
}
