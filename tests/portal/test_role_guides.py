"""The guides are linked from the help page, in both languages and with their pictures."""

import re

import pytest

from micro_projects.portal.guide_views import GUIDES


@pytest.mark.founded
@pytest.mark.parametrize("language", ["zh", "en"])
def test_every_guide_is_linked_and_shows_its_pictures(client, language):
    help_page, pictures = client.get("/help").text, []
    for name in GUIDES:
        assert f'href="/help/guides/{name}"' in help_page
        page = client.get(f"/help/guides/{name}", headers={"Accept-Language": language}).text
        assert "**" not in page
        assert '.md"' not in page
        pictures += re.findall(r'<img src="(pictures/[^"]+)" alt="[^"]', page)
    assert len(pictures) >= 5
    for picture in pictures:
        assert ("zh-CN" in picture) == (language == "zh")
        assert client.get(f"/help/guides/{picture}", buffered=True).mimetype == "image/png"
    assert client.get("/help/guides/index").status_code == 404
    assert client.get("/help/guides/pictures/missing.png").status_code == 404
