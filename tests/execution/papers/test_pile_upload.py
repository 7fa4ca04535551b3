"""A pile that arrives file by file: its order, repeats, interruptions and limits."""

import errno
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from functools import cache
from io import BytesIO
from threading import Semaphore

import pytest
from execution.papers.test_pile import Desk, list_loose
from PIL import Image
from sqlalchemy import event, select

from builders import papers
from builders.piles import Sender
from builders.sheets import draw_sheet, print_draft, scan_to_pdf
from micro_projects.community.files import storage
from micro_projects.community.files.rules import MAX_PHOTO_BYTES, MOST_PAGES
from micro_projects.community.places.models import Place
from micro_projects.execution.papers import pile_intake, pile_queries, pile_upload_actions
from micro_projects.execution.papers.pile_models import Pile, PileFile
from micro_projects.extensions import db
from micro_projects.kernel import memory_budget
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.memory import taken_elsewhere, use_budget

pytestmark = pytest.mark.founded
BROKEN = b"\xff\xd8\xff"


@cache
def scan(code="", seed=0):
    draw_sheet(code, seed, width=700 if code else 450).save(saved := BytesIO(), "JPEG")
    return saved.getvalue()


def scan_many(count):
    return scan_to_pdf(*(Image.new("L", (200, 8), 4 * shade) for shade in range(count)))


def name_files(*bodies):
    return {f"{number}.jpg": body for number, body in enumerate(bodies)}


def count_pages(works):
    return len(pile_queries.list_pages(works.project.place_id))


@pytest.mark.parametrize("way", ["plain form", "resumed next day"])
def test_a_pile_is_filed_alike_however_it_arrives(approved, way):
    payment, paid = print_draft(approved, "payment", 900, party=papers.FIRM)
    account, settled = print_draft(approved, "account", 900)
    approved.born(Money.yuan(3_000), "service", "resident02", title="中秋游园")
    acceptance, accepted = print_draft(approved, "acceptance")
    sheet = scan(paid)
    bodies = [sheet, scan(seed=1), scan(settled), sheet, scan(seed=2), BROKEN, scan(seed=3), scan(accepted)]
    if way == "plain form":
        Desk(approved).upload(*bodies, status=422)
    else:
        first = Sender(Desk(approved).browser, name_files(*bodies))
        for position in range(4):
            first.send(position)
        approved.pass_days(1)
        assert "还缺4个文件，从 4.jpg 起" in Desk(approved).open().text
        second = Sender(Desk(approved).browser, dict(reversed(name_files(*bodies).items())))
        assert second.needed == {4: 3, 5: 2, 6: 1, 7: 0}
        second.send_all()
    page = Desk(approved).open()
    assert [len(draft.scans) for draft in (payment, account, acceptance)] == [3, 1, 1]
    assert (len(list_loose(page)), "无法打开该照片" in page.errors) == (1, True)
    assert "1个文件未能保存，共8个；已保存6页" in page.text
    assert "有1页此前已经上传" in page.text


@pytest.mark.each_database
def test_an_attachment_that_overtakes_its_sheet_waits_and_a_retry_files_nothing_twice(approved, monkeypatch):
    payment, code = print_draft(approved, "payment", 900, party=papers.FIRM)
    sender, before = Sender(Desk(approved).browser, name_files(scan(code), scan())), set(storage.tokens())
    with monkeypatch.context() as patch:
        patch.setattr(pile_intake, "OVERTAKEN_SECONDS", 0)
        assert sender.send(1).refusal == "pile_out_of_turn"
    assert (count_pages(approved), set(storage.tokens())) == (0, before)

    monkeypatch.setattr(pile_intake, "OVERTAKEN_SECONDS", 200)
    waits = Semaphore(0)
    with memory_budget.queueing.connected_to(lambda _: waits.release()), ThreadPoolExecutor(2) as threads:
        twins = [threads.submit(sender.send, 1) for _ in range(2)]
        assert all(waits.acquire(timeout=200) for _ in range(4))  # each for its decoder, then for its turn
        assert sender.send(0).status_code == 204
    assert [twin.result().status_code for twin in twins] == [204, 204]
    sender.send_all()
    title = f"{approved.project.title} · 付款凭证 · ¥900.00"
    assert sender.list_outcomes() == [f"1.jpg 附于：{title}", f"0.jpg {title}"]
    assert (len(payment.scans), len(set(storage.tokens()) - before)) == (2, 2)


@pytest.mark.logs_errors
def test_a_pdf_is_committed_in_parts_and_resumes_after_the_disk_was_full(approved):
    desk, body = Desk(approved), scan_many(7)

    def fill_disk(_mapper, _connection, file):
        if file.position == 0 and file.is_filed:
            raise OSError(errno.ENOSPC, "No space left on device")

    event.listen(PileFile, "before_update", fill_disk)
    try:
        page = desk.upload(body, scan(), status=503)
    finally:
        event.remove(PileFile, "before_update", fill_disk)
    assert "已保存的不受影响" in page.errors
    assert ("扫描1 · 第5页" in page.text, "还缺2个文件" in page.text, len(list_loose(page))) == (
        True,
        True,
        5,
    )
    page = desk.upload(body, scan())
    assert (len(list_loose(page)), "此前已经上传" in page.text, "还缺" in page.text) == (8, False, False)


def test_a_busy_server_refuses_no_file_and_keeps_its_place(approved, tmp_path):
    sender = Sender(Desk(approved).browser, name_files(scan()))
    with use_budget(tmp_path), taken_elsewhere(memory_budget.LARGEST), taken_elsewhere(memory_budget.SMALL):
        assert sender.send(0).refusal == "busy"
    assert "还缺1个文件" in Desk(approved).open().text
    sender.send_all()
    assert sender.list_outcomes() == ["0.jpg 待手动归类"]


def test_a_file_whose_process_was_killed_is_soon_shown_as_missing(approved):
    desk = Desk(approved)
    sender = Sender(desk.browser, name_files(scan()))
    with begin_write() as now:
        by = approved.as_(papers.TYPIST)
        place = db.session.get(Place, approved.project.place_id)
        pile_upload_actions.note_arrival(by, place, sender.pile, [0], now)
    sender.post("dismiss", pile=sender.pile)
    assert "正在识别 0.jpg" in desk.open().text
    approved.clock.forward(timedelta(minutes=5))
    assert "还缺1个文件" in desk.open().text
    sender.post("dismiss", pile=sender.pile)
    assert ("0.jpg" in desk.open().text, sender.send(0).refusal) == (False, "pile_gone")


def test_no_page_joins_a_sheet_across_a_file_that_is_lacking(approved):
    payment, code = print_draft(approved, "payment", 900, party=papers.FIRM)
    desk, files = Desk(approved), name_files(scan(code), scan(seed=1), scan(seed=2), scan(code, seed=3))
    Sender(desk.browser, files).send(0)
    Sender(desk.browser, {name: files[name] for name in ("2.jpg", "3.jpg")}).send_all()
    page = desk.upload(files["1.jpg"])
    assert "1.jpg：继续上传时没有选择该文件" in page.errors
    assert (len(payment.scans), len(list_loose(page))) == (2, 2)


def test_a_file_is_skipped_only_if_it_is_the_same_one(approved):
    desk, files = Desk(approved), name_files(scan(), scan(seed=1))
    Sender(desk.browser, files).send(0)
    again = Sender(desk.browser, files, stamp=2)
    assert again.needed == {0: 0, 1: 1}
    again.send_all()
    assert again.list_outcomes() == ["1.jpg 待手动归类", "0.jpg 此前已经上传 · 待手动归类"]
    assert db.session.scalars(select(Pile.token)).all() == [again.pile]


def test_the_limits_hold_across_requests_and_each_refused_file_is_named(approved):
    desk = Desk(approved)
    files = name_files(scan(), scan_many(MOST_PAGES), scan_many(MOST_PAGES + 1), b"", b"moved", b"changed")
    sender = Sender(desk.browser, files | {"<b>.jpg": bytes(MAX_PHOTO_BYTES + 1)})
    assert list(sender.needed) == list(range(6))
    sender.post("send", pile=sender.pile, position=4)
    sender.post("send", pile=sender.pile, position=5, file=(BytesIO(scan()), "5.jpg"))
    sender.send_all()
    errors = desk.open().errors
    reasons = ["一次最多上传60页"] * 2 + ["文件内容为空"] + ["浏览器未能读取"] * 2
    for number, reason in enumerate(reasons, 1):
        assert f"{number}.jpg：{reason}" in errors
    assert ("<b>.jpg：超过 30 MB" in errors, count_pages(approved)) == (True, 1)

    for count, refusal in ((0, "no_file_chosen"), (MOST_PAGES + 1, "too_many_pages")):
        assert (
            sender.post("begin", name=["a"] * count, size=[1] * count, stamp=[1] * count).refusal == refusal
        )
    for size in ("-1", "big"):
        assert sender.post("begin", name="a", size=size, stamp=1).refusal == "bad_request"
    for position in (-1, 7, "x"):
        assert sender.post("send", pile=sender.pile, position=position).refusal == "bad_request"


def test_a_pile_is_only_its_own_clerks_to_see_and_to_add_to(approved):
    own, colleague = Desk(approved), Desk(approved, "officer")
    sender = Sender(own.browser, name_files(scan()))
    sender.browser = colleague.browser
    assert (sender.send(0).refusal, "0.jpg" in colleague.open().text) == ("pile_gone", False)
    sender.post("dismiss", pile=sender.pile)
    sender.browser = Desk(approved, "worker9").browser
    assert sender.send(0).status_code == sender.browser.get(f"{sender.url}/progress").status_code == 403
    sender.browser = approved.app.test_client()
    assert "X-Session-Expired" in sender.send(0).headers
    assert ("还缺1个文件" in own.open().text, count_pages(approved)) == (True, 0)
