"""The community's page links to its five services and shows what is open in each."""

from __future__ import annotations

import re

import pytest

from support.client import Client

pytestmark = [pytest.mark.seeded, pytest.mark.xdist_group("played")]


def test_community_page_links_to_five_service_areas(client: Client) -> None:
    page = client.get("/c/FT-LH").get_data(as_text=True)
    part = page.split("社区常用服务")[1].split("</dl>")[0]
    tiles = re.findall(r'<dt>(.+?)</dt><dd><a href="(.+?)">(.+?)</a>', part)
    assert [name for name, _url, _words in tiles] == [
        "议事决策",
        "服务执行",
        "评议监督",
        "矛盾调处",
        "网络信息",
    ]
    assert "件提案在议" in tiles[0][2]
    for _name, url, _words in tiles:
        assert client.get(url).status_code == 200, url
