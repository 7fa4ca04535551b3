"""On an English page, Chinese words are marked as Chinese."""

from __future__ import annotations

import pytest

from micro_projects.web.i18n.lang_attributes import mark_chinese_text


@pytest.mark.parametrize(
    ("written", "said"),
    [
        ("<h1>坡道加扶手</h1>", '<h1 lang="zh">坡道加扶手</h1>'),
        ('<dd class="a">第1网格三号楼</dd>', '<dd class="a" lang="zh">第1网格三号楼</dd>'),
        ("<p>Done by 福田公司, in use</p>", '<p>Done by <span lang="zh">福田公司</span>, in use</p>'),
        ("<p>路灯 <a>See it</a></p>", '<p><span lang="zh">路灯</span> <a>See it</a></p>'),
        ("<p><b>See</b> 路灯。</p>", '<p><b>See</b> <span lang="zh">路灯。</span></p>'),
        ("<b>a<br>路灯</b>", '<b>a<br><span lang="zh">路灯</span></b>'),
        ("<p><svg></svg>路灯</p>", '<p><svg></svg><span lang="zh">路灯</span></p>'),
        ('<a lang="zh">中文</a>', '<a lang="zh">中文</a>'),
        ('<input value="路灯"><p>a</p>', '<input value="路灯"><p>a</p>'),
        ("<title>路灯 · A</title>", "<title>路灯 · A</title>"),
        ("<script>let a = '<p>路灯</p>'</script>", "<script>let a = '<p>路灯</p>'</script>"),
        ("<textarea>路灯</textarea>", "<textarea>路灯</textarea>"),
    ],
)
def test_chinese_text_gets_lang_attribute_and_rest_is_unchanged(written: str, said: str) -> None:
    assert mark_chinese_text(written) == said
