"""Wide digits are digits; a power or a footnote behind a number is none."""

from micro_projects.web.converters import as_typed
from micro_projects.web.forms import to_half_width


def test_a_typed_number_keeps_its_meaning() -> None:
    assert [as_typed(typed) for typed in (" １２ ", "③", "10²", "1①")] == [12, 3, None, None]
    assert to_half_width("ＦＴ－１０²") == "FT-10²"
