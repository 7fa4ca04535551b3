"""The paper ballot pages and their access control."""

from __future__ import annotations

import io
from dataclasses import replace
from datetime import timedelta

import pypdfium2
import pytest
import zxingcpp
from sqlalchemy import text

from micro_projects.community.audit_trail import queries as audit_trail_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.voting.double_entry import actions as entry_actions
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper import sheet_queries
from micro_projects.voting.paper.marks import Marks
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.rounds.models import RollMark
from micro_projects.web.transactions import begin_write
from support import papers
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

PAPER = "/rounds/FT-LH-2026-R1/paper"


@pytest.fixture
def open_round(story: VotingScenario) -> VotingScenario:
    """An open round for which any turnout will do."""
    story.open_cycle(min_turnout=0)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    return story


def test_paper_ballot_goes_from_printing_to_count_through_pages(
    open_round: VotingScenario, client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    sign_in("worker1")
    assert client.post(PAPER, data={"sheets": "3"}).status_code == 303
    response = client.post(f"{PAPER}/runs/1/sheets.pdf")
    assert response.status_code == 200
    assert response.headers["Cache-Control"] == "no-store"
    assert "ETag" not in response.headers
    assert client.post(f"{PAPER}/runs/1/sheets.pdf").status_code == 409
    assert client.post(f"{PAPER}/runs/1/count").status_code == 303  # shown first, then confirmed
    stubs, serials, orders = _sheets(response.data)
    db.session.rollback()
    assert stubs == [f"FT-LH-2026-R1/{paper_numbers.stub(n).replace('-', '')}" for n in (1, 2, 3)]
    assert sorted(serials) == sheet_queries.serials(open_round.round.id)
    assert all(sorted(order) == ["1", "2", "3"] for order in orders)
    sheets = {"first": paper_numbers.stub(1), "last": paper_numbers.stub(3), "purpose": "counter"}
    holder = str(open_round.actor("worker1").id)
    assert client.post(f"{PAPER}/stacks/out", data={**sheets, "to": holder}).status_code == 303

    entry = papers.entry_of(open_round, "resident01")
    found = client.post(f"{PAPER}/hand-in", data={"who": entry.household})
    assert entry.code in found.text
    press = found.text.split('name="press"')[1].split('value="')[1].split('"')[0]
    sent = {"who": entry.household, "voter": entry.code, "press": press, "stub": stubs[0]}
    done = client.post(f"{PAPER}/hand-in/voter", data=sent)
    assert done.status_code == 303
    assert entry.code not in done.headers["Location"]
    assert done.headers["Location"].endswith("done=new")
    assert "交票已登记" in client.get(done.headers["Location"]).text
    again = client.post(f"{PAPER}/hand-in/voter", data=sent)
    assert again.status_code == 303
    other = {**sent, "press": "another form's"}
    assert client.post(f"{PAPER}/hand-in/voter", data=other).status_code == 409
    db.session.rollback()
    assert paper_queries.account(open_round.round.id).used == 1

    back = {"first_back": paper_numbers.stub(1), "last_back": paper_numbers.stub(3)}
    assert client.post(f"{PAPER}/stacks/back", data=back).status_code == 303
    papers.to_entering(open_round)
    for worker, marks in (("worker1", "1"), ("worker2", "2")):
        sign_in(worker)
        assert "请合并各页所选项目，只录入一次" in client.get(f"{PAPER}/entry").text
        typed = {"serial": serials[0], "marks": marks}
        assert client.post(f"{PAPER}/entry", data=typed).status_code == 303
        assert client.post(f"{PAPER}/entry/finish").status_code == 303
    assert client.post(f"{PAPER}/differences/{serials[0]}", data={"marks": "2"}).status_code == 403
    sign_in("worker3")
    assert client.post(f"{PAPER}/differences/{serials[0]}", data={"marks": "7"}).status_code == 422
    assert client.post(f"{PAPER}/differences/{serials[0]}", data={"marks": "2"}).status_code == 303
    assert client.post(f"{PAPER}/finish", data={"in_box": "2"}).status_code == 422
    assert client.post(f"{PAPER}/finish", data={"in_box": "1"}).status_code == 303
    open_round.to(open_round.clock.now())
    assert (open_round.round.state, open_round.round.ballots) == ("counted", 1)


def test_two_page_ballot_numbers_each_page(story: VotingScenario, client, sign_in) -> None:  # type: ignore[no-untyped-def]
    story.open_cycle(min_turnout=0)
    story.advance({f"𠮷{n:02}" + "号楼前坡道加装扶手" * 4: 20_000 for n in range(12)})
    story.freeze()
    sign_in("worker1")
    assert client.post(PAPER, data={"sheets": "2"}).status_code == 303
    assert "请单面打印" in client.get(f"{PAPER}/runs/1").text
    document = pypdfium2.PdfDocument(client.post(f"{PAPER}/runs/1/sheets.pdf").data)
    texts = ["".join(page.get_textpage().get_text_bounded().split()) for page in document]
    assert len(texts) == 4
    for n, page in enumerate(texts):
        assert f"这张选票共2页，这是第{n % 2 + 1}页" in page
        assert ("U+20BB7" in page) == bool(n % 2)


def _sheets(pdf: bytes) -> tuple[list[str], list[str], list[list[str]]]:
    """Of each page: what its square code says, its serial, and the numbers of its projects in order."""
    document = pypdfium2.PdfDocument(io.BytesIO(pdf))
    codes, serials, orders = [], [], []
    for page in document:
        read = zxingcpp.read_barcodes(page.render(scale=2).to_pil())
        codes.append(read[0].text)
        words = page.get_textpage().get_text_bounded().split()
        at = words.index("票号")
        serials.append(words[at + 1] + words[at + 2])
        start = words.index("费用")
        orders.append([word for word in words[start:] if word in ("1", "2", "3")][:3])
    return codes, serials, orders


def test_no_database_row_links_voter_to_paper_ballot(open_round: VotingScenario) -> None:
    """Invariant 6: the stub's row has neither voter nor time, the journal's row no stub, no table both."""
    papers.handed_in(open_round, ["resident01", "resident02"], spare=0)
    mark = db.session.query(RollMark).first()
    assert mark is not None
    stub = db.session.execute(text("SELECT * FROM paper_stub LIMIT 1")).mappings().one()
    assert set(stub) == {"round_id", "number", "run_id", "issue_id", "ended", "press"}
    serial = db.session.execute(text("SELECT * FROM paper_serial LIMIT 1")).mappings().one()
    assert set(serial) == {"round_id", "serial", "run_id", "cancelled"}
    assert serial["run_id"] is None
    query = "SELECT facts FROM journal WHERE act = 'paper.hand_in'"
    assert [row[0] for row in db.session.execute(text(query))] == ["{}", "{}"]


def test_entered_marks_are_hidden_from_other_staff(open_round: VotingScenario, client, sign_in) -> None:  # type: ignore[no-untyped-def]
    serials = papers.handed_in(open_round, ["resident01", "resident02"], spare=0)
    papers.to_entering(open_round)
    papers.enter(open_round, "worker1", serials[0], "1 3")
    papers.enter_full_pass(open_round, "worker2", {serials[0]: "2", serials[1]: "3"})
    for login in ("worker2", "worker3", "moderator", "officer"):
        sign_in(login)
        for page in (f"{PAPER}/differences", PAPER, f"{PAPER}/entry"):
            assert "1 3" not in client.get(page).text
    named = f"我的账号：</span>{open_round.actor('officer').name}</a>"
    assert named in client.get(f"{PAPER}/differences").text
    assert client.get(f"{PAPER}/differences/{serials[0]}").status_code == 409
    for login, status in (("auditor", 200), ("resident01", 403), ("worker9", 403), ("finance", 200)):
        sign_in(login)
        assert client.get(PAPER).status_code == status, login


@pytest.mark.parametrize("state", ["open", "entering"])
def test_paper_pages_stay_within_query_budget(
    open_round: VotingScenario, client, sign_in, state: str
) -> None:  # type: ignore[no-untyped-def]
    serials = papers.handed_in(open_round, ["resident01", "resident02", "resident03"], spare=2)
    if state == "entering":
        papers.to_entering(open_round)
        for worker, typed in (("worker1", "1"), ("worker2", "2")):
            papers.enter_full_pass(open_round, worker, dict.fromkeys(serials[:2], typed))
    sign_in("worker3")
    pages = ["", "/stacks", "/hand-in", "/entry", "/upload", "/differences", "/finish", "/runs/1"]
    pages += [f"/differences/{serials[0]}"] * (state == "entering")
    for page in pages:
        client.get(PAPER + page)
        with record_statements() as asked:
            assert client.get(PAPER + page).status_code == 200
        assert len(asked) <= 12, f"{page}: {len(asked)}\n" + "\n".join(statement[:160] for statement in asked)
    with record_statements() as asked:
        client.get("/rounds/FT-LH-2026-R1")
    assert len(asked) <= 20  # Staff also see the round's next steps; after closing, its vote check.


def test_paper_entry_task_is_listed_and_becomes_overdue(open_round: VotingScenario, client, sign_in) -> None:  # type: ignore[no-untyped-def]
    papers.handed_in(open_round, ["resident01"], spare=0)
    papers.to_entering(open_round)
    sign_in("worker2")
    item = "录入纸质选票（每张"
    assert item in client.get("/desk").text
    open_round.clock.forward(timedelta(days=20))
    sign_in("worker2")
    late = client.get("/desk").text
    assert item in late
    assert "已逾期" in late
    sign_in("resident01")
    assert item not in client.get("/desk").text


def test_moderator_can_close_entry_pass_of_departed_worker(
    voting: VotingScenario, client, sign_in, sees
) -> None:  # type: ignore[no-untyped-def]
    own, gone = f"/rounds/{voting.round.code}/paper", voting.actor("worker2").id
    voting.cast_many([[voting.codes[0]]] * 20)
    serials = papers.handed_in(voting, ["resident21", "resident22"], spare=0)
    papers.to_entering(voting)
    papers.enter_full_pass(voting, "worker1", {serials[0]: "1"})
    for serial in serials:
        papers.enter(voting, "worker2", serial, "1")
    papers.leave_office(voting, "worker2", "worker")
    assert "尚未结束的录入" not in sees("officer", f"{own}/differences")
    assert client.post(f"{own}/entry/close", data={"whose": gone}).status_code == 403
    sign_in("moderator")
    assert f'name="whose" value="{gone}"' in client.get(f"{own}/differences").text
    sent = [client.post(f"{own}/entry/close", data={"whose": whose}) for whose in ("x", 10**30, gone, gone)]
    assert [response.status_code for response in sent] == [409, 409, 303, 409]
    noted = [
        entry for entry in audit_trail_queries.history(voting.round.ref) if entry.act == "paper.close_pass"
    ]
    assert [entry.person_id for entry in noted] == [voting.actor("moderator").id]
    assert "尚有 1 张选票仅由一人录入" in client.post(f"{own}/finish", data={"in_box": "2"}).text
    papers.enter_full_pass(voting, "worker1", {serials[1]: "1"})
    papers.finish(voting, 2, "有人离任。")
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.ballots) == ("counted", 22)


def test_entry_pass_can_be_finished_after_undoing_its_only_ballot(
    voting: VotingScenario, client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    entry = f"/rounds/{voting.round.code}/paper/entry"
    voting.cast_many([[voting.codes[0]]] * 20)
    (serial,) = papers.handed_in(voting, ["resident21"], spare=0)
    papers.to_entering(voting)
    papers.enter(voting, "worker1", serial, "2")
    sign_in("worker1")
    client.post(f"{entry}/undo")
    assert f"{entry}/finish" in client.get(entry).text
    assert client.post(f"{entry}/finish").status_code == 303
    assert f"{entry}/finish" not in client.get(entry).text


def test_unused_ballots_can_be_returned_before_opening(frozen: VotingScenario, client, sign_in) -> None:  # type: ignore[no-untyped-def]
    papers.print_sheets(frozen, 3)
    papers.hand_out(frozen, 1, 3, to="worker2")
    sign_in("worker1")
    assert "退回未用选票" in client.get(f"{PAPER}/stacks").text
    back = {"first_back": paper_numbers.stub(1), "last_back": paper_numbers.stub(3)}
    assert client.post(f"{PAPER}/stacks/back", data=back).status_code == 303
    db.session.rollback()
    sheets = paper_queries.account(frozen.round.id)
    assert (frozen.round.state, sheets.returned, sheets.missing) == ("frozen", 3, 0)


def test_entry_differences_are_hidden_until_pass_is_finished(open_round: VotingScenario, sees) -> None:  # type: ignore[no-untyped-def]
    [serial] = papers.handed_in(open_round, ["resident01"], spare=0)
    papers.to_entering(open_round)
    papers.enter_full_pass(open_round, "worker1", {serial: "1"})
    papers.enter(open_round, "worker2", serial, "2")
    page = sees("worker2", f"{PAPER}/differences")
    assert ("待第三人裁定" in page, "尚有 1 人未结束录入" in page) == (False, True)
    for address in ("differences", "finish"):
        assert "等待裁定 0" in sees("worker2", f"{PAPER}/{address}")
    papers.enter_full_pass(open_round, "worker2", {})
    assert "等待裁定 1" in sees("worker2", f"{PAPER}/differences")


def test_entry_can_finish_with_empty_box_and_reports_missing_ballot(
    open_round: VotingScenario, client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    papers.handed_in(open_round, ["resident01"], spare=0)
    papers.to_entering(open_round)
    sign_in("worker1")
    assert f'href="{PAPER}/finish"' in client.get(f"{PAPER}/differences").text
    assert client.post(f"{PAPER}/finish", data={"in_box": "0"}).status_code == 303
    open_round.to(open_round.clock.now())
    assert "少 1 张" in client.get("/rounds/FT-LH-2026-R1/reconciliation").text


def test_voter_search_accepts_spaced_and_full_width_numbers(
    open_round: VotingScenario, client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    entry = papers.entry_of(open_round, "resident01")
    number, phone = "DEMO00000000", "00000000000"
    wide = "".join(chr(ord(sign) + 0xFEE0) for sign in number)
    sign_in("worker1")
    for typed in (f"{number[:6]} {number[6:]}", wide):
        assert entry.code in client.post(f"{PAPER}/hand-in", data={"who": typed}).text
        assert (
            entry.code in client.post("/rounds/FT-LH-2026-R1/letters/find", data={"national_id": typed}).text
        )
    assert entry.code in client.post(f"{PAPER}/hand-in", data={"who": f"{phone[:3]} {phone[3:]}"}).text


def test_author_on_the_ballot_neither_enters_nor_settles(open_round):
    serials = papers.handed_in(open_round, ["resident01"])
    papers.to_entering(open_round)
    author = proposal_queries.by_id(round_queries.projects(open_round.round.id)[0].proposal_id).author_id
    officer = replace(open_round.actor("officer"), person_id=author)
    for action in (entry_actions.enter, entry_actions.settle):
        with pytest.raises(Refused, match="involved_in_ballot"), begin_write() as now:
            action(officer, open_round.round, serials[0], Marks("", "blank"), now)
