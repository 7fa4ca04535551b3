"""The client printed in the documentation, run against a server."""

import re

import pytest

from micro_projects.voting.rounds import receipts
from support.code import ROOT
from support.people import People

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_example_client_signs_in_proposes_and_votes(
    voting, live_server, settings, client, connect, monkeypatch
):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    page, example = (ROOT / "docs/reference/api.md").read_text(encoding="utf-8"), {}
    exec(re.search("```python\n(.*?)```", page, re.S)[1], example)

    def open_browser(url):
        scopes = re.findall(r'name="scope" value="(\w+)"', People(client).as_("resident01").get(url))
        return client.post(url, data={"decision": "allow", "scope": scopes}).location

    code, receipt = example["take_part"](settings.base_url, open_browser)
    assert "加装雨棚" in client.get(f"/proposals/{code}").text
    assert receipts.is_well_formed(receipt)
    assert connect().get(f"/rounds/{voting.round.code}")["turnout"] == 1
