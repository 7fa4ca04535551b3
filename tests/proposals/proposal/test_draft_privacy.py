"""An unsubmitted draft stays private, even once withdrawn or expired."""

import re
from dataclasses import replace

import pytest

from builders.proposals import TEXT
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import actions
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration, pytest.mark.essential]
OTHERS = ("nobody", "resident02", "council01", "moderator", "committee", "affairs", "officer", "district")
TITLE = "没有交出去的想法"


@pytest.mark.parametrize("end", [None, actions.withdraw, actions.lapse])
def test_unsubmitted_draft_is_not_shown_to_other_users_on_any_page(story, client, end):
    draft = story.draft(replace(TEXT, title=TITLE))
    if end:
        with begin_write() as now:
            end(CLOCK_ACTOR if end is actions.lapse else story.as_("resident01"), draft, now)
    url_args = {"code": draft.code, "kind": "proposal", "number": 1, "token": "x"}
    url_args |= {"promise_kind": "consent", "opinion_kind": "price"}
    addresses = [
        (method, rule.build({name: url_args[name] for name in rule.arguments})[1])
        for rule in story.app.url_map.iter_rules()
        for method in sorted(rule.methods & {"GET", "POST"})
        if "code" in rule.arguments and rule.arguments <= set(url_args)
        if "proposal" in rule.rule or re.search(r"<(\w+:)?kind>", rule.rule)  # not a choice of other kinds
    ]

    def urls_showing_draft(login, methods=("GET", "POST")):
        client.post("/sign-out")
        client.post("/sign-in", data={"login": login, "password": PASSWORD})
        ask = {"GET": client.get, "POST": client.post}  # a form sent empty comes back on its page
        return [to for how, to in addresses if how in methods and TITLE.encode() in ask[how](to).data]

    assert f"/proposals/{draft.code}" in urls_showing_draft("resident01", ["GET"])
    links = re.findall(r'href="(/proposals/[^"#]*)', client.get(f"/proposals/{draft.code}").text)
    assert [link for link in links if client.get(link).status_code >= 400] == []
    assert [(other, address) for other in OTHERS for address in urls_showing_draft(other)] == []
