"""Text pasted from Word keeps its meaning."""

import pytest

from micro_projects.kernel.text import clean_paragraphs


@pytest.mark.parametrize(
    ("pasted", "cleaned"),
    [
        ("坡度\uf0a35%，宽\uf0b31.2米，2\uf0b43米", "坡度≤5%，宽≥1.2米，2×3米"),
        ("长 \uf0b4 宽", "长 × 宽"),
        ("\uf0a3\t5号楼", "• 5号楼"),
        ("李\uf0a3 6栋302", "李\uf0a3 6栋302"),
        ("材料\t数量\t单价\n透水砖\t\t80\n路缘石\t12\t\n", "材料 数量 单价\n透水砖 — 80\n路缘石 12 —"),
        ("\t\t第一段\n\t\t第二段", "第一段\n第二段"),
        ("张三\t13800000001\n李四\t", "张三 13800000001\n李四"),
    ],
)
def test_signs_and_empty_cells_survive_while_names_and_lists_are_unchanged(pasted, cleaned):
    assert clean_paragraphs(pasted) == cleaned
