"""Business-rule errors and constants for initial setup."""

from __future__ import annotations

from datetime import date

from micro_projects.kernel.refusal import N_, Refusal

ALREADY = Refusal(
    "founded_already", N_("这里已经有一个辖区。"), N_("要添加社区、人员或席位，请登录后从“待办”办理。")
)
NOT_FOUNDED = Refusal(
    "not_founded", N_("这里还没有辖区。"), N_("请先建立辖区：micro-projects found 表格.xlsx。")
)
WRONG_WORKBOOK = Refusal(
    "wrong_workbook",
    N_("表格里有%(count)d处要改，什么也没有建立。"),
    N_("请照列出的行号改好，再试一次。"),
    422,
)
NO_ADMINISTRATOR = Refusal(
    "no_administrator",
    N_("没有写现在谁是这个区的管理员；没有管理员，谁也进不来。"),
    N_("请指定一个人当管理员，不用改表格。"),
    422,
)
NOTHING_NEW = Refusal(
    "nothing_new", N_("表格里的辖区、人员和席位都已经有了。"), N_("没有需要添加的；请核对是不是选错了文件。")
)
NOT_FILLED = Refusal(
    "not_filled", N_("表格里还没有填写内容。"), N_("请先填好“辖区”和“工作人员”两个工作表，再试一次。"), 422
)

# The setup code's length and display grouping: 34.8 random bits, limited to ten wrong attempts per 15 minutes.
LENGTH = 8
GROUP = 4
MISTYPED = Refusal(
    "founding_mistyped",
    N_("初始化码有误，可能输错、少输或多输了一个字符。"),
    N_("请对照启动程序的窗口再看一遍，一共%(length)d个字。"),
    422,
)
UNKNOWN_CODE = Refusal(
    "founding_unknown",
    N_("不是现在的初始化码。"),
    N_("程序每次启动都换一个新的，请看启动窗口里最后一次显示的那个。"),
    422,
)
WAIT = Refusal(
    "founding_wait",
    N_("输错的次数太多了。"),
    N_("请 %(minutes)d 分钟后再试；启动窗口里最后显示的那个码随时可以输入。"),
    429,
)
NOT_OPEN = Refusal(
    "founding_not_open", N_("要先输入初始化码。"), N_("请打开首页，输入启动窗口里显示的码。"), 403
)

SHOWN = 5
"""The maximum number of communities that get their own setup task of each kind."""


def is_announced(year: int, today: date) -> bool:
    """Return whether the year's holidays should have been announced, which is from 1 November of the year before."""
    return today >= date(year - 1, 11, 1)
