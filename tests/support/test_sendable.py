"""The page checks reject forms that a browser could not submit."""

import pytest

from support.pages import faults

FILE, WORDS = '<label><input type="file" name="photo"></label>', '<label><input name="q"></label>'


@pytest.mark.parametrize(
    ("html", "found"),
    [
        (f'<form method="post">{FILE}</form>', ["the form of photo sends no files"]),
        (f'<form method="post" enctype="multipart/form-data">{FILE}{WORDS}</form>', []),
        (f'<form method="get">{WORDS}</form>', ["q takes more than an address holds"]),
        ('<form method="post"><form method="post"></form></form>', ["a form within a form"]),
    ],
)
def test_page_check_reports_forms_a_browser_could_not_submit(html: str, found: list[str]) -> None:
    assert faults(html, {}) == found
