"""Pure rules for ballot conditions (P10) and risk levels."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime

from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

CONDITIONS = {
    "risk": N_("风险评估"),
    "legality": N_("合法性意见"),
    "consent": N_("场地产权方书面同意"),
    "maintainer": N_("后续维护承诺"),
}
"""The required conditions; each must cover the current version."""

ASPECTS = {
    "safety": N_("安全"),
    "noise": N_("噪声扰民"),
    "access": N_("通行和无障碍"),
    "rights": N_("权属和邻里权益"),
    "cost": N_("后续费用"),
    "other": N_("环境和其他"),
}
"""The risk aspects assessed for every proposal; "not applicable" is a valid answer."""
LIKELIHOODS = {1: N_("不太可能"), 2: N_("有可能"), 3: N_("很可能")}
SEVERITIES = {1: N_("影响小"), 2: N_("影响中等"), 3: N_("影响大")}
LEVELS = {"low": N_("低风险"), "medium": N_("中风险"), "high": N_("高风险")}
# Likelihood times severity from which a risk is high, or medium (our default): 3×2, 2×3 and 3×3 are high.
HIGH = 6
MEDIUM = 3

STATES = {
    "met": N_("已具备"),
    "missing": N_("暂无"),
    "outdated": N_("文本已修改，须重新确认"),
    "against": N_("结论为不合法，不得列入投票"),
    "hearing": N_("高风险，须在听证会后确认"),
    "withdrawn": N_("已收回"),
}
TODO = {
    "risk": N_("由社区工作者或街道专员评估"),
    "hearing": N_("召开听证会并公开反馈意见后，由社区工作者或街道专员确认"),
    "legality": N_("由街道专员征求合法性意见"),
    "consent": N_("提案人取得书面同意，社区工作者登记"),
    "maintainer": N_("社区落实管养单位，社区工作者登记"),
}
"""Who must do what, as long as a condition is not met."""

LACKS = {
    "risk": N_("尚无有效的风险评估。"),
    "legality": N_("尚无合法性意见。"),
    "consent": N_("尚未取得场地产权方的书面同意。"),
    "maintainer": N_("尚无单位承诺管养。"),
}
"""Messages telling the author which condition is missing."""

PARTIES = {
    "committee": N_("业主委员会"),
    "manager": N_("物业服务企业"),
    "public": N_("政府部门或公共机构"),
    "other": N_("其他产权方"),
    "none": N_("不适用"),
}
"""Who can consent or maintain. ``none`` means that the condition does not apply."""
USUAL_REASONS = {
    ("consent", "service"): N_("在社区自己的场地开展，不占用别人的场地。"),
    ("consent", "goods"): N_("物品放在社区自己的场地，不占用别人的场地。"),
    ("maintainer", "service"): N_("服务结束后没有需要管养的设施。"),
    ("maintainer", "goods"): N_("不需要日常养护；验收时登记保管单位。"),
}
"""Suggested reasons why a condition does not apply, by condition and kind of project."""
OWN_SITE = "在社区自己的场地实施，不占用别人的场地。"  # zh only
"""The suggested reason where consent is usually needed, for staff who answer that it is not."""
_PROPOSED_SITE = "提案所列地点"  # zh only
_MINOR_ACCIDENT = ("参加活动的居民", "磕碰等轻微意外")  # zh only
HAZARDS = {"none": N_("没有明显风险"), "minor": N_("可能有磕碰等轻微意外")}
"""The answers that replace an activity's six ratings."""
WRITTEN = ("consent", "maintainer")
RESTS_ON = {"consent": ("kind", "location"), "maintainer": ("kind", "location"), "risk": ("kind",)}
"""The fields of a proposal's text whose change calls for a new record of each condition."""
OPEN = ("deliberating", "deferred", "advanced")
"""Proposal states in which missing conditions are somebody's task."""

NO_CONDITION = Refusal("no_condition", N_("该条件不存在。"), N_("请从提案页的表决条件一栏进入。"), 404)
CONDITIONS_FIXED = Refusal(
    "conditions_fixed",
    N_("当前无法登记或修改该提案的表决条件。"),
    N_("表决条件须在初审通过后、投票名单确定前登记。"),
)
ASPECT_MISSING = Refusal(
    "aspect_missing",
    N_("“%(aspect)s”尚未完成评估。"),
    N_("请逐项填写影响对象、可能出现的问题和防范措施；无关的方面请选“不涉及”。"),
    422,
)
NOT_ASSESSED = Refusal("not_assessed", N_("尚无可确认的风险评估。"), N_("请先进行风险评估。"))
RISK_STANDS = Refusal(
    "risk_stands",
    N_("风险评估对当前文本有效，无须再次确认。"),
    N_("如情况有变，请重新评估。"),
)
HEARING_NEEDED = Refusal(
    "hearing_needed",
    N_("高风险项目须先召开听证会并公开反馈。"),
    N_("请社区安排听证会，待反馈公开后再确认或重新评估。如无人到会且未记录任何意见，须重新召开。"),
)
RISK_UNMET = Refusal(
    "risk_unmet",
    N_("本版文本缺少有效的风险评估，无法审定立项。"),
    N_("风险评估须在列入投票前完成，否则无法进入下一环节。"),
)
DOCUMENT_NEEDED = Refusal(
    "document_needed",
    N_("登记书面同意或承诺须附盖章或签字的文件。"),
    N_("请上传照片或 PDF。文件中的签名不公开，仅公开出具方和文件校验值。"),
    422,
)
SITE_NEEDED = Refusal("site_needed", N_("未填写具体场地。"), N_("请填写场地的位置。"), 422)
SIGNER_NEEDED = Refusal(
    "signer_needed", N_("未填写签字人或签字日期。"), N_("请按文件填写，签字人姓名不公开。"), 422
)
NOT_YET_SIGNED = Refusal("not_yet_signed", N_("签字日期不得晚于今天。"), N_("请按文件上的日期填写。"), 422)
COST_NEEDED = Refusal(
    "cost_needed",
    N_("管养承诺须写明每年维护费用和起始日期。"),
    N_("请填写金额和日期，无费用填 0。"),
    422,
)
MAINTAINER_APPLIES = Refusal(
    "no_condition",
    N_("按实施细则，该提案须有管养承诺，不得登记为不适用。"),
    N_("请落实管养单位，并登记其书面承诺。"),
    422,
)
WITHDRAWN = Refusal("withdrawn_already", N_("该书面同意或承诺已收回。"), N_("如有需要，请登记新文件。"))


@dataclass(frozen=True, slots=True)
class Aspect:
    """One aspect of a risk; likelihood 0: it does not apply."""

    aspect: str
    likelihood: int = 0
    severity: int = 0
    affected: str = ""
    harm: str = ""
    measure: str = ""

    @property
    def applies(self) -> bool:
        return self.likelihood > 0

    @property
    def complete(self) -> bool:
        """Whether the aspect is either not applicable or fully scored and described."""
        if not self.applies:
            return self.likelihood == 0 and self.severity == 0
        scored = self.likelihood in LIKELIHOODS and self.severity in SEVERITIES
        return scored and all(text.strip() for text in (self.affected, self.harm, self.measure))

    @property
    def score(self) -> int:
        return self.likelihood * self.severity


def can_record(state: str) -> bool:
    """Return whether a proposal's conditions can be recorded: from screening until the ballot."""
    return state in (*OPEN, "screened_in")


def may_not_apply(condition: str, kind: str, by_kind: bool) -> bool:
    """Return whether a condition may be answered "not applicable" for this kind of project."""
    return condition == "consent" or (condition == "maintainer" and by_kind and kind in ("service", "goods"))


def name_site(typed: str, location: str) -> str:
    """Return the site to record. The proposal's location is referred to, since a copy would escape its redaction."""
    return _PROPOSED_SITE if typed in ("", location) else typed


def build_activity_aspects(hazard: str, measure: str) -> list[Aspect]:
    """Return the six aspects that an answer in `HAZARDS` stands for."""
    accident = Aspect("safety", 2, 1, *_MINOR_ACCIDENT, measure)
    return [accident if hazard == "minor" and name == "safety" else Aspect(name) for name in ASPECTS]


def level_of(score: int) -> str:
    if score >= HIGH:
        return "high"
    return "medium" if score >= MEDIUM else "low"


def level(aspects: Iterable[Aspect]) -> str:
    """Return the overall risk level, which is that of the worst aspect."""
    return level_of(max((aspect.score for aspect in aspects), default=0))


def incomplete(aspects: Iterable[Aspect]) -> str | None:
    """Return the key of the first missing or incomplete risk aspect, or None."""
    by_key = {aspect.aspect: aspect for aspect in aspects}
    return next((key for key in ASPECTS if key not in by_key or not by_key[key].complete), None)


@dataclass(frozen=True, slots=True)
class ConditionRecord:
    """The newest record for one ballot condition, with its text version and whether it is favourable."""

    kind: str
    version: int
    good: bool
    who: str
    at: datetime
    level: str = ""
    hearing: str = ""
    """The hearing after which a high risk was confirmed."""
    needs_hearing: bool = False
    """Whether this version was ever assessed as high risk."""
    withdrawn: bool = False
    yearly_cost: Money | None = None


@dataclass(frozen=True, slots=True)
class ConditionStatus:
    kind: str
    state: str
    standing: ConditionRecord | None = field(default=None)

    @property
    def met(self) -> bool:
        return self.state == "met"

    @property
    def todo(self) -> str:
        """The untranslated text saying who must do what to meet this ballot condition; empty when it is met."""
        return "" if self.met else TODO["hearing" if self.state == "hearing" else self.kind]

    def facts(self) -> dict[str, object]:
        """Return this ballot condition's status as JSON facts for the deliberation notice (D2)."""
        record = self.standing
        cost = record.yearly_cost if record else None
        return {
            "condition": self.kind,
            "condition_state": self.state,
            "level": (record.level or None) if record else None,
            "who": mark_person_name(record.who) if record else "",
            "yearly_cost": cost.fen if cost is not None else None,
        }


def state(known: ConditionRecord | None, version: int) -> str:
    """Return a ballot condition's status for a proposal's text `version`, given its newest record: ``met``,
    ``missing``, ``withdrawn``, ``outdated``, ``against`` or ``hearing`` (one is still needed).
    """
    if known is None:
        return "missing"
    if known.withdrawn:
        return "withdrawn"
    if known.version != version:
        return "outdated"
    if not known.good:
        return "against"
    return "hearing" if known.needs_hearing and not known.hearing else "met"


def is_unchanged(earlier: object, current: object, fields: Iterable[str]) -> bool:
    return all(getattr(earlier, name) == getattr(current, name) for name in fields)


def list_statuses(known: Mapping[str, ConditionRecord], version: int) -> list[ConditionStatus]:
    """Return the status of the four ballot conditions: risk, legality, site consent and maintainer."""
    return [ConditionStatus(kind, state(known.get(kind), version), known.get(kind)) for kind in CONDITIONS]


def unmet(listed: Iterable[ConditionStatus]) -> list[str]:
    return [line.kind for line in listed if not line.met]
