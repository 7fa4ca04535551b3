"""Ballot uploads report each invalid row, import valid ones after confirmation and reject malicious files."""

from __future__ import annotations

import io
import zipfile
from datetime import date, time
from typing import Any

import openpyxl
import pytest

from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.double_entry import actions as double_entry_actions
from micro_projects.voting.double_entry import table as double_entry_table
from micro_projects.voting.double_entry import upload as double_entry_upload
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper.models import PaperEntry
from micro_projects.voting.paper.rules import ENTERED_BY_YOU
from micro_projects.web.transactions import begin_write
from support import papers
from support.statements import record_statements
from support.voting import VotingScenario
from support.work_counter import line_budget

pytestmark = pytest.mark.integration


def read_rows(data):
    found = double_entry_table.table(data)
    return found.rows, found.faults


def xlsx(*rows: tuple[Any, ...]) -> bytes:
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


def refusal_code(data: bytes) -> str:
    with pytest.raises(Refused) as no:
        read_rows(data)
    return no.value.refusal.code


def repacked(data: bytes, **members: bytes) -> bytes:
    """The same file with members replaced or added."""
    kept = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(data)) as old, zipfile.ZipFile(kept, "w", zipfile.ZIP_DEFLATED) as new:
        for member in old.infolist():
            if member.filename not in members:
                new.writestr(member.filename, old.read(member))
        for name, body in members.items():
            new.writestr(name, body)
    return kept.getvalue()


def test_upload_accepts_text_and_integers_and_rejects_other_cell_types() -> None:
    rows, faults = read_rows(
        xlsx(
            ("票号", "选择"),
            (12345678, 3),
            ("1234 5678", "3 7"),
            (None, None),
            ("12345678", date(2026, 3, 5)),
            ("12345678", 1.3),
            ("12345678", time(3, 7)),
            (12345678.0, True),
        )
    )
    assert [(row.line, row.cells["serial"], row.cells["marks"]) for row in rows] == [
        (2, "12345678", "3"),
        (3, "1234 5678", "3 7"),
    ]
    assert [fault.line for fault in faults] == [5, 6, 7, 8]
    assert "公式" in read_rows(xlsx(("票号", "选择"), ("12345678", "=1+1")))[1][0].why
    rows, faults = read_rows("票号,选择\n12345678,3 7\n12345678,=1+1\n".encode("gb18030"))
    assert ([row.line for row in rows], [fault.line for fault in faults]) == ([2], [3])


def test_hostile_files_are_refused_in_bounded_memory() -> None:
    good = xlsx(("票号", "选择"), ("12345678", "3"))
    bomb = repacked(good, **{"xl/sharedStrings.xml": b"<a>" + b" " * (30 * 1024 * 1024) + b"</a>"})
    assert len(bomb) < 200_000
    assert refusal_code(bomb) == "table_too_big"
    entity = b'<!DOCTYPE a [<!ENTITY b "c">]><worksheet/>'
    assert refusal_code(repacked(good, **{"xl/worksheets/sheet1.xml": entity})) == "not_a_table"
    wide = "<!DOCTYPE a []><worksheet/>".encode("utf-16")
    assert refusal_code(repacked(good, **{"xl/worksheets/sheet1.xml": wide})) == "no_column"
    assert refusal_code(repacked(good, **{f"x{n}.bin": b"" for n in range(3000)})) == "table_too_big"
    assert refusal_code(good[:200]) == "not_a_table"
    styles = b'<styleSheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><cellXfs>'
    styles += (
        b"<xf/>" * 200_000 + b"</cellXfs></styleSheet>"
    )  # a file of 6 KB that some readers take five seconds for
    styled = repacked(good, **{"xl/styles.xml": styles})
    assert len(read_rows(styled)[0]) == 1
    with line_budget(100_000):
        read_rows(styled)
    assert refusal_code(b"PK\x03\x04 and then nothing") == "not_a_table"
    assert refusal_code(b"\x00" * 100) == "not_csv"
    assert refusal_code(b"x" * (double_entry_table.LARGEST + 1)) == "table_too_big"
    assert refusal_code("票号,选择\n".encode() + b"12345678,3\n" * 5001) == "table_too_big"
    with zipfile.ZipFile(io.BytesIO(good)) as packed:
        sheet = packed.read("xl/worksheets/sheet1.xml")
    sparse = (
        sheet.replace(b'r="2"', b'r="1048576"')
        .replace(b'"A2"', b'"A1048576"')
        .replace(b'"B2"', b'"B1048576"')
    )
    assert refusal_code(repacked(good, **{"xl/worksheets/sheet1.xml": sparse})) == "table_too_big"
    lying = bytearray(bomb)
    at = lying.rindex(b"PK\x01\x02")  # the declared size in the last entry of the directory
    lying[at + 24 : at + 28] = (1000).to_bytes(4, "little")
    assert refusal_code(bytes(lying)) == "not_a_table"
    assert refusal_code(xlsx(("别的", "列"), (1, 2))) == "no_column"


@pytest.fixture
def box(story: VotingScenario) -> tuple[VotingScenario, list[str]]:
    """Five ballots in the box of a closed round."""
    story.open_cycle(min_turnout=0)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    story.to(story.round.opens_at)
    serials = papers.handed_in(story, [f"resident{n:02d}" for n in range(1, 6)], spare=0)
    papers.to_entering(story)
    return story, serials


def test_file_that_cannot_be_unzipped_is_refused_as_not_a_table() -> None:
    good = xlsx(("票号", "选择"), ("12345678", "3"))
    with zipfile.ZipFile(io.BytesIO(good)) as packed:
        sheet = packed.getinfo("xl/worksheets/sheet1.xml")
    body = sheet.header_offset + 30 + len(sheet.filename)
    broken = bytes(b ^ 0xFF if body <= at < body + 40 else b for at, b in enumerate(good))
    assert refusal_code(broken) == "not_a_table"
    kept = io.BytesIO(good)
    with zipfile.ZipFile(kept, "a", zipfile.ZIP_LZMA) as packed:
        packed.writestr("xl/media/1.bin", b"1")
    assert refusal_code(kept.getvalue()) == "not_a_table"


@pytest.mark.each_database
def test_upload_lists_every_bad_row_and_stores_good_rows_after_confirmation(
    box: tuple[VotingScenario, list[str]], client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    story, (a, b, c, d, e) = box
    foreign = paper_numbers.draw_serials(1, [a, b, c, d, e])[0]
    papers.enter_full_pass(story, "worker1", {c: "1"})
    lines = [(a, "1 2"), (b, "9"), (c, "1"), (a, "1"), ("1", "1"), (foreign, "1"), (d, "0"), (e, "")]
    for data, name in (
        (("票号,选择\n" + "".join(f"{s},{m}\n" for s, m in lines)).encode(), "b.csv"),
        (xlsx(("票号", "选择"), *lines), "b.xlsx"),
    ):
        sign_in("worker1")
        before = db.session.query(PaperEntry).count()
        page = client.post("/rounds/FT-LH-2026-R1/paper/upload", data={"file": (io.BytesIO(data), name)})
        assert page.status_code == 200, page.text
        for expected in (
            "第 3 行：选票上没有 9 号项目",
            f"第 4 行：您已录入过票号 {paper_numbers.serial(c)}",
            "第 5 行：票号与第2行重复",
            "第 6 行：“1”不是有效的票号",
            f"第 7 行：本轮没有票号为 {paper_numbers.serial(foreign)} 的选票",
            "第 9 行：尚未输入所选项目的号码",
        ):
            assert expected in page.text
        assert "录入这 2 张" in page.text
        assert db.session.query(PaperEntry).count() == before
    token = page.text.split('name="token"')[1].split('value="')[1].split('"')[0]
    sign_in("worker2")
    stolen = client.post("/rounds/FT-LH-2026-R1/paper/upload/confirm", data={"token": token})
    assert stolen.status_code == 409
    sign_in("worker1")
    done = client.post("/rounds/FT-LH-2026-R1/paper/upload/confirm", data={"token": token})
    assert done.status_code == 303
    db.session.rollback()
    assert db.session.query(PaperEntry).count() == 3
    papers.enter_full_pass(story, "worker2", {a: "1 2", d: "0", c: "1"})
    assert paper_queries.entered(story.round.id) == (2, 1, 0, 2)


@pytest.mark.each_database
def test_upload_stores_nothing_when_one_row_conflicts_at_confirmation(
    box: tuple[VotingScenario, list[str]], client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    story, (a, b, *_rest) = box
    checked = double_entry_upload.check(
        story.round, story.actor("worker1").id, f"票号,选择\n{a},1\n{b},2\n".encode()
    )
    assert (len(checked.good), checked.faults) == (2, [])
    sign_in("worker1")
    page = client.post(
        "/rounds/FT-LH-2026-R1/paper/upload",
        data={"file": (io.BytesIO(f"票号,选择\n{a},1\n{b},2\n".encode()), "b.csv")},
    )
    token = page.text.split('name="token"')[1].split('value="')[1].split('"')[0]
    papers.enter_full_pass(story, "worker2", {b: "2"})
    papers.enter_full_pass(story, "worker3", {b: "2"})  # meanwhile two others have read the second
    answer = client.post("/rounds/FT-LH-2026-R1/paper/upload/confirm", data={"token": token})
    assert answer.status_code == 409
    db.session.rollback()
    assert db.session.query(PaperEntry).count() == 2


@pytest.mark.each_database
def test_upload_query_count_is_independent_of_row_count(box: tuple[VotingScenario, list[str]]) -> None:
    story, serials = box
    round_, asked = story.round, []
    for login, some in (("worker1", serials[:1]), ("worker2", serials)):
        by = story.actor(login)
        good = double_entry_upload.check(
            round_, by.id, "\n".join(["票号,选择", *(f"{s},1" for s in some)]).encode()
        ).good
        with pytest.raises(Refused, check=lambda no: no.refusal is ENTERED_BY_YOU), begin_write() as now:
            double_entry_actions.enter_file(by, round_, [*good, good[0]], now)
        with record_statements() as statements, begin_write() as now:
            double_entry_actions.enter_file(by, round_, good, now)
        asked.append(len(statements))
    assert asked[0] == asked[1]
    assert db.session.query(PaperEntry).count() == 6
    assert paper_queries.entered(round_.id) == (1, 0, 0, 4)


def damaged(sheet: dict[str, str]) -> dict[str, bytes]:
    """The same ballots as offices save and spoil them."""
    rows = list(sheet.items())

    def lines(mark: str, joined: str, heading: str = "票号,选择", quote: str = "") -> bytes:
        body = "".join(f"{s}{mark}{quote}{m.replace(' ', joined)}{quote}\n" for s, m in rows)
        return f"{heading.replace(',', mark)}\n{body}".encode()

    cells = [("票号", "选择")]
    return {
        "a comma splits the cell": lines(",", ","),
        "split, below a heading for each": lines(",", ",", "票号,选择,选择"),
        "split, below another heading": lines(",", ",", "票号,选择,备注"),
        "split, below no heading": lines(",", ",", "票号,选择,"),
        "split at full-width commas": lines("，", "，"),
        "quoted": lines(",", ",", quote='"'),
        "tabs": lines("\t", ","),
        "full-width commas inside": lines(",", "，"),
        "a line break inside": lines(",", "\n", quote='"'),
        "a date in Chinese": lines(",", "月")
        .replace(b"\n", "日\n".encode())
        .replace("选择日".encode(), "选择".encode()),
        "a total below": lines(",", " ") + f"合计,{len(rows)}张\n".encode(),
        "dates": xlsx(*cells, *((s, date(2026, int(m[0]), int(m[2]))) for s, m in rows)),
        "decimals": xlsx(*cells, *((s, float(m.replace(" ", "."))) for s, m in rows)),
        "one number": xlsx(*cells, *((s, int(m.replace(" ", ""))) for s, m in rows)),
        "a column for each": xlsx(("票号", "选择", "选择"), *((s, *map(int, m.split())) for s, m in rows)),
        "a cell beside": xlsx(*cells, *((s, *map(int, m.split())) for s, m in rows)),
        "numbers and titles": xlsx(("选票录入表",), (), *cells, *((int(s), m) for s, m in rows)),
    }


@pytest.mark.each_database
def test_mangled_upload_never_silently_drops_choices(
    box: tuple[VotingScenario, list[str]], client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    story, (a, b, c, *_rest) = box
    sheet = {a: "1 2", b: "2 3", c: "1 3"}
    expected = [
        (
            s,
            double_entry_upload.check(
                story.round, story.actor("worker1").id, f"票号,选择\n{s},{m}\n".encode()
            ).good[0][1],
        )
        for s, m in sheet.items()
    ]
    read = set()
    for damage, data in damaged(sheet).items():
        try:
            good = double_entry_upload.check(story.round, story.actor("worker1").id, data).good
        except Refused:
            continue
        assert good in ([], expected), damage
        read |= {damage} if good else set()
    assert read == {
        "quoted",
        "tabs",
        "full-width commas inside",
        "a line break inside",
        "a total below",
        "numbers and titles",
    }
    for worker, damage, name in (("worker1", "numbers and titles", "b.xlsx"), ("worker2", "quoted", "b.csv")):
        sign_in(worker)
        for spoilt in ("dates", "a comma splits the cell", damage):
            file = (io.BytesIO(damaged(sheet)[spoilt]), name)
            page = client.post("/rounds/FT-LH-2026-R1/paper/upload", data={"file": file})
            assert (page.status_code == 200) == (spoilt == damage)
        token = page.text.split('name="token"')[1].split('value="')[1].split('"')[0]
        assert (
            client.post("/rounds/FT-LH-2026-R1/paper/upload/confirm", data={"token": token}).status_code
            == 303
        )
    db.session.rollback()
    kept = {(entry.serial, entry.content) for entry in db.session.query(PaperEntry)}
    assert kept == {(serial, marks.content) for serial, marks in expected}


def test_upload_warns_when_code_may_have_lost_leading_zero(
    box: tuple[VotingScenario, list[str]], client, sign_in
) -> None:  # type: ignore[no-untyped-def]
    _, (a, b, c, d, e) = box
    sign_in("worker1")

    def checked(data: bytes) -> str:
        page = client.post("/rounds/FT-LH-2026-R1/paper/upload", data={"file": (io.BytesIO(data), "b")})
        assert "录入这 5 张" in page.text
        return page.text

    numbers = xlsx(("票号", "选择"), (a, 1), (b, "2"), (c, 3), (d, 0), (e, "04"))
    saved = f"票号,选择\n{a},1\n{b},'2\n{c},3\n{d},0\n{e},1 2\n".encode()
    for data in (numbers, saved):
        assert "将代码 01 至 04 转为 1 至 4。第 2, 4 行已按仅选该号项目读取" in checked(data)
    texts = xlsx(("票号", "选择"), (a, "1"), (b, "2"), (c, "03"), (d, 0), (e, "1 2"))
    assert "转为 1 至 4" not in checked(texts)
