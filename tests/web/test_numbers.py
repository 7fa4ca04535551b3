"""Full-width digits are accepted; superscripts and footnote marks are not."""

from micro_projects.web.converters import parse_typed_integer
from micro_projects.web.forms import to_half_width


def test_full_width_digits_are_parsed_but_superscripts_are_not() -> None:
    assert [parse_typed_integer(typed) for typed in (" １２ ", "③", "10²", "1①")] == [12, 3, None, None]
    assert to_half_width("ＦＴ－１０²") == "FT-10²"
