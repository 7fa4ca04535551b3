"""The guide's ways into the stories, and searching the demo in English."""

import re
from html import unescape

import pytest

from micro_projects.demo.browsing import browser
from micro_projects.demo.visitor import Visitor

pytestmark = pytest.mark.slow


def test_english_searches_find_what_the_english_demo_shows(app):
    with browser(app) as client:
        client.cookies.set("lang", "en")
        visitor = Visitor(client, "")
        for url, title in (
            ("/library?q=benches", "Shaded benches"),
            ("/search?q=handrail", "Handrails and anti-slip strips"),
            ("/search?q=street+light", "Street light out"),
            ("/c/FT-LH/projects?q=Handrails+block+5", "Stair handrails for Block 5"),
            ("/c/FT-LH/2026/proposals?q=handrails", "Stair handrails for Block 5"),
        ):
            assert title in visitor.get(url).text
            assert title not in visitor.get(f"{url}+zeppelin").text


def apply_and_switch(visitor):
    """Apply by the guide's link, and return the worker's page with the applicant's check number."""
    form = visitor.submit("/demo", "/sign-out", anyway="1")
    status = visitor.send(form, "/join", name="Anna Lee", household="9-901")
    return visitor.send(status, "/demo/chat"), re.search(r"核对号 (\d+)", status.text)[1]


def test_an_applicant_who_does_not_act_as_the_worker_is_confirmed_all_the_same(app):
    with browser(app) as client:
        visitor = Visitor(client, "")
        visitor.submit("/", "/demo/enter", demo_role="resident")
        visitor.submit("/c/FT-LH/2026B3/proposals/new?example=1", "/proposals/new", send="1")
        pasted, _number = apply_and_switch(visitor)
        welcome = visitor.send(pasted, "/demo/confirm").html
        assert "join-wide" in welcome
        assert 'data-story-step="1"' in welcome, "the demo resident's proposal is not theirs"


def test_a_newcomer_joins_confirms_the_chat_as_the_worker_and_submits_the_example(app):
    with browser(app) as client:
        visitor = Visitor(client, "")
        visitor.submit("/", "/demo/enter", demo_role="auditor")
        pasted, number = apply_and_switch(visitor)
        assert re.search(
            f"(?s)#接龙\n.*\n2\\. .*Anna Lee .*{number}", pasted.form("/requests").values["lines"]
        )
        matches = visitor.send(pasted, "/requests")
        assert "与名册一致 1 人" in matches.text
        chosen = matches.form("/admissions/confirm").choices["chosen"]
        confirmed = visitor.send(matches, "/admissions/confirm", chosen=chosen)
        assert "已确认 1 人" in confirmed.text
        assert "申请已办结" in confirmed.html
        welcome = visitor.send(confirmed, "/demo/confirm")
        example = visitor.get(
            unescape(re.search(r'class="button act join-wide" href="([^"]+)"', welcome.html)[1])
        )
        receipt = visitor.send(example, "/proposals/new", send="1")
        assert receipt.path.endswith("/receipt")
        assert "修好破损的花坛" in receipt.text

        visitor.submit("/", "/demo/enter", demo_role="auditor")
        own = visitor.submit("/", "/demo/enter", demo_role="resident")
        assert own.path == receipt.path.removesuffix("/receipt")
