"""Compacting a page removes its layout and nothing that a reader or a form would notice."""

import pytest

from support.html_layout import compact_html


@pytest.mark.parametrize(
    ("indented", "compact"),
    [
        ("\n<dl>\n  <dt>甲</dt>\n  <dd>\n    乙\n  </dd>\n</dl>\n", "<dl><dt>甲</dt><dd>乙</dd></dl>"),
        ('<input name="a"\n       value="b"\n       >', '<input name="a" value="b">'),
        ("<p>\n  甲\n  乙\n  <a>丙</a>\n  <a>丁</a>\n</p>", "<p>甲 乙 <a>丙</a> <a>丁</a></p>"),
    ],
)
def test_indentation_is_removed_and_visible_spaces_stay(indented: str, compact: str) -> None:
    assert compact_html(indented) == compact


@pytest.mark.parametrize(
    "html",
    [
        '<input value="甲\n  乙">',
        '<textarea name="text">\n  甲\n</textarea>',
        '<div class="prose">\n甲\n  乙</div>',
        "<p>甲\n乙</p>",
    ],
)
def test_line_breaks_in_user_text_stay(html: str) -> None:
    assert compact_html(html) == html
