"""Display names for the parts of a log entry."""

from __future__ import annotations

import re

from flask_babel import gettext as _

from micro_projects.disclosure.masks.rules import COPY
from micro_projects.kernel.refusal import N_

NAMES = {
    "answer": N_("答复全文"),
    "explanations": N_("结果说明"),
    "facts": N_("全部事实数据"),
    "arguments": N_("摘要中的数据"),
    "good": N_("做得好的方面"),
    "leaves": N_("前一份日志中未签名条目的校验值（供程序读取）"),
    "looked": N_("查看的内容"),
    "minutes": N_("会议纪要全文"),
    "records.csv": N_("匿名投票记录（表格）"),
    "records.pb": N_("匿名投票记录（研究通用的 Pabulib 格式）"),
    "result.json": N_("计票结果（供程序读取）"),
    "round.json": N_("整轮数据（供程序读取）"),
    "questions": N_("要回答的问题"),
    "text": N_("公开文字"),
    "visit": N_("现场查看说明"),
    "words": N_("原话"),
    "wrong": N_("不足之处"),
}
NUMBERED = {
    "person": N_("姓名%(n)s"),
    "photo": N_("照片%(n)s"),
    "said": N_("原话%(n)s"),
}
_NUMBER = re.compile(r"([a-z]+)-([0-9]+)")


def part_name(name: str) -> str:
    """Return the translated name of a part such as `photo-2`, or `name` itself if it has none."""
    if name.startswith(COPY):
        return str(_("%(part)s（替代文本）", part=part_name(name.removeprefix(COPY))))
    match = _NUMBER.fullmatch(name)
    if match and match[1] in NUMBERED:
        return str(_(NUMBERED[match[1]], n=match[2]))
    return str(_(NAMES[name])) if name in NAMES else name


def part_sort_key(name: str) -> tuple[str, int]:
    """Return a natural sort key for a part name, so that `photo-2` comes before `photo-10`."""
    match = _NUMBER.fullmatch(name)
    return (match[1], int(match[2])) if match else (name, 0)
