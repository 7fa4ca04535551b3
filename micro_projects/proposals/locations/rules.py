"""Pure rules on who may set a proposal's map position, and until when."""

from __future__ import annotations

from typing import NamedTuple

from micro_projects.kernel.refusal import N_, Refusal

BY_AUTHOR = ("draft", "pooled", "submitted")
STATES = (*BY_AUTHOR, "seconded", "screened_in", "deliberating", "advanced", "deferred")
"""States in which a worker can set the position; the author can only in `BY_AUTHOR`."""

NO_MAP = Refusal(
    "no_map", N_("本社区暂无地图。"), N_("提案中填写的“地点”仍然有效。地图由社区工作人员上传。"), 404
)
AUTHOR_TOO_LATE = Refusal(
    "point_author_too_late",
    N_("附议征集已结束，提案人无法再修改地图上的位置。"),
    N_("如位置有误，请在投票名单确定前到社区服务窗口，由工作人员更正。"),
)
TOO_LATE = Refusal(
    "point_too_late",
    N_("投票名单已确定或提案已办结，无法再修改地图上的位置。"),
    N_("地图位置仅供参考。如提案中填写的地点也有误，可由工作人员在提案页面更正。"),
)
OFF_MAP = Refusal(
    "point_off_map",
    N_("所选位置不在本社区范围内。"),
    N_("请在彩色网格内点选位置，或从下方列表中选择网格。"),
    422,
)
NO_GRID = Refusal("point_no_grid", N_("该网格不属于本社区。"), N_("请从列表中选择网格。"), 422)


class Location(NamedTuple):
    """A requested location: a position in millionths of a degree, a grid code, or neither (off the map)."""

    at: tuple[int, int] | None = None
    grid: str = ""


def find_timing_refusal(state: str, author: bool) -> Refusal | None:
    """Return why the position cannot be set in `state`, or None; `author` is false for a worker."""
    if state not in STATES:
        return TOO_LATE
    return AUTHOR_TOO_LATE if author and state not in BY_AUTHOR else None
