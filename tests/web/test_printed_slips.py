"""Slips with the longest permitted names, addresses and titles fit within their cut lines."""

from __future__ import annotations

from datetime import datetime
from itertools import combinations
from typing import Any

import pypdfium2
import pytest

from micro_projects.web.pdf.render import draw_qr_code, typeset

AT = datetime.fromisoformat("2026-03-02T09:00+08:00")
NAME, DOOR, PLACE = "阿卜杜热合曼阿卜" * 5, "莲花北村二期三栋二单" * 3, "莲花北村社区居民" * 5
SQUARE = draw_qr_code("https://projects.example.cn/activate#ABCD-EFGH-JKMN")
END = "毕"
"""The last character of a slip, and of nothing else."""
FRAME = {"title": "开通账号", "office": PLACE, "mark": END, "square_alt": "二维码", "until": "期限" * 12}
SLIPS: dict[str, dict[str, Any]] = {
    "activation_slips": {
        "way": "办法" * 28,
        "note": "提醒" * 22 + END,
        "slips": [{"name": NAME, "to": DOOR, "lead": "开头" * 15, "code": "ABCD EFGH", "square": SQUARE}] * 4,
    },
    "notice_slips": {
        "said": PLACE + "通知" * 40,
        "ask": "窗口" * 30 + END,
        "square": SQUARE,
        "scan": "扫码",
        "slips": [f"{PLACE} {DOOR}"] * 5,
    },
    "evaluation_slips": {
        "lead": "项目" * 35,
        "solved": ["问题解决了吗", ["解决了", "没有解决"]],
        "satisfied": ["您满意吗", ["满意", "一般", "不满意"]],
        "note": "提醒" * 14,
        "number": "编号",
        "slips": [{"name": NAME, "where": f"{PLACE} {DOOR}", "code": "ABC123"}] * 2,
    },
}


@pytest.mark.parametrize("template", SLIPS)
def test_printed_slips_with_longest_text_do_not_overlap(template: str) -> None:
    (page,) = pypdfium2.PdfDocument(typeset(template, FRAME | SLIPS[template], dated=AT))
    count, letters = len(SLIPS[template]["slips"]), page.get_textpage()
    shown = [(letters.get_text_range(n, 1), letters.get_charbox(n)) for n in range(letters.count_chars())]
    down = [(1 - box[1] / page.get_height()) * count for char, box in shown if char == END]
    assert sorted(map(int, down)) == list(range(count))
    middles = {((box[0] + box[2]) / 2, (box[1] + box[3]) / 2) for char, box in shown if "一" <= char <= "龥"}
    assert all(0 < y < page.get_height() for _, y in middles)
    assert not [a for a, b in combinations(middles, 2) if abs(a[0] - b[0]) < 4 and abs(a[1] - b[1]) < 4]
