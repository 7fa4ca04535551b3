"""Several people work on one pile: each is told who uploaded or removed a page, and what has not joined a paper."""

import pytest
from execution.papers.test_pile import Desk
from execution.papers.test_pile_upload import scan

from builders import papers
from builders.objections import Objecting
from builders.sheets import print_draft
from micro_projects.community.people.queries import names
from micro_projects.web.context import now
from micro_projects.web.formatting import moment

pytestmark = pytest.mark.founded


def get_name(works, who):
    key = works.as_(who).id
    return names([key])[key]


def read_papers(works, who, rest=""):
    return Objecting(works).opens(who, f"/projects/{works.code}/papers{rest}").text


def submit(works, draft):
    desk = Desk(works)
    assert "已提交1份单据" in desk.press(desk.open(), "enter", {draft: {"day": str(works.today())}}).text


def test_each_page_names_its_uploader_wherever_staff_see_it(approved):
    account, code = print_draft(approved, "account", 900)
    Desk(approved).upload(scan(code))
    page = Desk(approved, "officer").upload(scan(seed=1), scan(code, seed=2), scan(seed=3))
    own, other = (
        f"{get_name(approved, who)}上传于{moment(now(), lang='zh')}" for who in (papers.TYPIST, "officer")
    )
    assert (page.text.count(own), page.text.count(other)) == (1, 3)

    printing = read_papers(approved, papers.TYPIST, f"/forms/account?draft={account.id}")
    texts = [printing, read_papers(approved, papers.TYPIST, f"?draft={account.id}")]
    submit(approved, account)
    texts.append(read_papers(approved, "finance"))
    papers.confirm(approved, by="finance")
    texts.append(read_papers(approved, papers.TYPIST))
    assert [(text.count(own), text.count(other)) for text in texts] == [(1, 2)] * 4
    assert "上传于" not in approved.app.test_client().get(f"/projects/{approved.code}").text
