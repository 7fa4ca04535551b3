"""The values and refusals of prior review."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from micro_projects.kernel.refusal import N_, Refusal

SCREENED = ("screened_in", "screened_out")
"""A proposal that was screened out is reviewed too, or an appeal would take it past the body unseen."""
RESULTS = {"forwarded": N_("同意提交"), "returned": N_("退回提案人")}
RECORDERS = ("committee", "worker")
STAND_INS = ("officer", "district")
"""They too may enter the body's record, and are asked to chase it once it is late."""

NOT_WAITING = Refusal(
    "prior_review_not_waiting",
    N_("该提案当前无须前置审议。"),
    N_("该提案可能已登记审议结果或已撤回，请取消勾选。"),
)
TOO_EARLY = Refusal(
    "prior_review_early",
    N_("本批次的征集、附议或初审尚未结束。"),
    N_("全部结束后将通知您，届时可整批登记。"),
)
READMITTED = Refusal(
    "prior_review_readmitted",
    N_("该提案的申诉已成立，不能再退回。"),
    N_("请选择“同意提交”，并在理由中写明不同意见，供议事会表决时参考。"),
)
REPLACES_OPINION = Refusal(
    "prior_review_replaces_opinion",
    N_("本批次实行前置审议，不再另行对议题提出意见。"),
    N_("请查看前置审议的记录。"),
)


@dataclass(frozen=True, slots=True)
class Meeting:
    held_on: date
    file_id: int
