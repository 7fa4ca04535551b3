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
    N_("这件提案现在不用前置审议。"),
    N_("可能已经登记或撤回；请去掉这一行的勾选。"),
)
TOO_EARLY = Refusal(
    "prior_review_early",
    N_("这一批的征集、附议或初审还没有结束。"),
    N_("都结束后会通知您，到时一次登记整批。"),
)
READMITTED = Refusal(
    "prior_review_readmitted",
    N_("这件提案的申诉已经成立，不能再退回。"),
    N_("请选“同意提交”，把不同意见写在理由里，议事会表决时会看到。"),
)
REPLACES_OPINION = Refusal(
    "prior_review_replaces_opinion",
    N_("这一批实行前置审议，不另对议题提意见。"),
    N_("请查看前置审议的记录。"),
)


@dataclass(frozen=True, slots=True)
class Meeting:
    """The day on which the body met, and the scan of its record."""

    held_on: date
    file_id: int
