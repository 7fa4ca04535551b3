"""The resident's guide is accessible and prints on one sheet."""

from io import BytesIO

import pytest
from pypdf import PdfReader

from support import axe

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]


def test_resident_guide_prints_on_one_sheet_in_both_languages(page, live_server):
    page.set_viewport_size({"width": 390, "height": 900})
    for lang, title in (("zh", "居民指南"), ("en", "Resident's guide")):
        page.context.add_cookies([{"name": "lang", "value": lang, "url": live_server}])
        page.goto("/help/residents")
        assert page.inner_text("h1") == title
        assert axe.find_problems(page) == []
        assert len(PdfReader(BytesIO(page.pdf(prefer_css_page_size=True))).pages) == 1
