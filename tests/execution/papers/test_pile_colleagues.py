"""Several people work on one pile: each is told who uploaded or removed a page, and what has not joined a paper."""

import pytest
from execution.papers.test_pile import Desk, list_loose
from execution.papers.test_pile_upload import name_files, scan, scan_many
from lxml import html

from builders import papers
from builders.objections import Objecting
from builders.piles import Sender
from builders.sheets import print_draft
from micro_projects.community.people.queries import names
from micro_projects.execution.papers.sheet_models import MOST_SCANS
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


@pytest.mark.each_database
def test_attachments_on_their_way_are_announced_and_late_ones_say_why_they_are_loose(approved):
    account, code = print_draft(approved, "account", 900)
    colleague, name = Desk(approved, "officer"), get_name(approved, "officer")
    sender = Sender(colleague.browser, name_files(scan(code), *(scan(seed=seed) for seed in (1, 2, 3))))
    sender.send(0)
    sender.send(1)
    unfinished = f"{name}的上传尚未完成：这份单据之后还有2个文件"
    assert unfinished in Desk(approved).open().text
    assert unfinished in read_papers(approved, papers.TYPIST, f"?draft={account.id}")
    submit(approved, account)
    assert unfinished in read_papers(approved, papers.TYPIST)
    assert unfinished in read_papers(approved, "finance")

    sender.send_all()
    text = read_papers(approved, "finance")
    assert (f"{name}上传的2页紧随这份单据" in text, "上传尚未完成" in text) == (True, False)
    followed = f"紧随“{approved.project.title} · 决算表”上传："
    assert sender.list_outcomes()[0].startswith(f"3.jpg 待手动归类 · {followed}这份单据已提交核对")
    papers.confirm(approved, by="finance")
    assert Desk(approved).open().text.count(f"{followed}这份单据已经确认") == 2
    assert "附件可能不全" not in read_papers(approved, "finance")


@pytest.mark.each_database
def test_the_uploader_is_told_who_removed_a_page(approved):
    own, colleague = Desk(approved), Desk(approved, "officer")
    page = own.upload(scan(), scan(seed=1), scan(seed=2))
    first, *others = list_loose(page)
    own.press(page, "discard", page=first)
    colleague.press(colleague.open(), "discard", page=others)
    text, when = own.open().text, moment(now(), lang="zh")
    for who, count in ((papers.TYPIST, 1), ("officer", 2)):
        assert text.count(f"{get_name(approved, who)}于{when}移除") == count
    inbox = Objecting(approved).opens(papers.TYPIST, "/letters").text
    assert f"{get_name(approved, 'officer')}移除了您上传、尚未归类的2页" in inbox
    assert "尚未归类的1页" not in inbox


@pytest.mark.parametrize("way", ["two photos", "one PDF"])
def test_a_new_selection_without_a_code_waits_for_an_answer(approved, way):
    account, code = print_draft(approved, "account", 900)
    desk = Desk(approved)
    desk.upload(scan(code))
    assert "相隔不到十分钟" in desk.upload(scan(seed=1)).text
    desk.upload(*([scan(seed=2), scan(seed=3)] if way == "two photos" else [scan_many(2)]))
    page = desk.upload(scan(seed=4))
    asked = html.fromstring(page.html).xpath("//input[@name='asked']/@value")
    assert (len(account.scans), len(asked), "这几页是附件吗" in page.text) == (2, 3, True)
    page = desk.press(page, "attach", asked=asked, attachment=asked[:1])
    assert (len(account.scans), len(list_loose(page)), "附件可能不全" in page.text) == (3, 2, False)

    page = desk.upload(scan(code), scan(seed=5))
    assert (len(account.scans), "这几页是附件吗" in page.text) == (4, False)
    assert f"此前已经上传 · {approved.project.title} · 决算表" in page.text


def test_an_attachment_that_finds_its_draft_full_says_so(approved):
    account, code = print_draft(approved, "account", 900)
    desk = Desk(approved)
    page = desk.upload(scan(code), scan_many(MOST_SCANS))
    assert (len(account.scans), len(list_loose(page))) == (MOST_SCANS, 1)
    assert "决算表”上传：草稿已满20页" in Desk(approved, "officer").open().text
    page = desk.press(page, "sort", target=f"paper{account.id}")
    assert (len(account.scans), "附件可能不全" in page.text) == (MOST_SCANS + 1, False)
