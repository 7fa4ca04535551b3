"""A council that uses no ID numbers imports its own list, and nobody is listed twice."""

import re
from io import BytesIO
from itertools import product

import openpyxl
import pypdfium2
import pytest
from click.testing import CliRunner
from sqlalchemy import func, select

from builders import sole_community
from builders.sole_community import PLACE
from micro_projects.community.people import actions, commands, directory, integrity, queries
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support.lookups import list_roll_entries

pytestmark = pytest.mark.integration
IMPORT = f"/c/{PLACE}/roll/import"


@pytest.fixture
def worker(app):
    sole_community.run_wizard(app, "陈一\n林二\n黄三\n周四\n吴五")
    return sole_community.activate(app, "王工")


def import_list(worker, text, *answers, **button):
    """Paste and confirm a list, choosing for each doubt the option whose value starts with the answer."""
    page = worker.submit(IMPORT, "/import", pasted=text)
    doubts = re.findall(r'id="namesake-([\d.]+)">(.*?)</select>', page.text, re.DOTALL)
    assert len(doubts) == len(answers)
    if doubts:
        page = worker.submit(
            page,
            "/import",
            value_column=["same_as"] * len(doubts),
            value_from=[row for row, _ in doubts],
            value_to=[
                re.search(f'value="({answer}[^"]*)"', options)[1]
                for (_, options), answer in zip(doubts, answers, strict=True)
            ],
        )
    worker.submit(page, "/confirm", **button)


def list_roll(app):
    with app.app_context():
        entries = list_roll_entries(place_queries.place(PLACE).id)
        names = queries.secrets([entry.person_id for entry in entries], "name")
        return [f"{names[entry.person_id]} {entry.household}" for entry in entries]


def count_people(app):
    with app.app_context():
        return db.session.scalar(select(func.count(Person.id)))


def test_300_households_are_listed_once_and_get_a_slip_each(app, worker):
    names = [
        "".join(name) for name in product("赵钱孙李郑冯", "小大文志美国建秀明春", "华英兰军平丽强芳伟敏")
    ]
    rows = [f"{name}\t{index // 20 + 1}栋{index % 20 // 2 + 1}01\t" for index, name in enumerate(names)]
    text = "姓名\t房号\t电话\n" + "\n".join(rows)
    import_list(worker, text)
    import_list(worker, text.replace("栋", "号楼"))
    assert len(list_roll(app)) == 600

    form = worker.get(f"/people/{PLACE}/slips").form("/slips")
    response = worker.client.post(form.action, data={**form.values, "who": "households"})
    pages = pypdfium2.PdfDocument(response.content)
    assert len(pages) == 13
    assert pages[0].get_textpage().get_text_range().count("社区的事由居民提议") == 8


def test_list_typed_as_in_a_chat_needs_no_headings(app, worker):
    import_list(worker, "1. 刘芳 6栋 302 13800000011\n2. 张明　五栋101\n3. 张明 5号楼101室\n4. 郑兰 8-101")
    assert list_roll(app) == ["刘芳 6栋302", "张明 五栋101", "郑兰 8-101"]


@pytest.mark.each_database
def test_one_answer_on_the_page_settles_every_remark(app, worker):
    page = worker.submit(
        IMPORT, "/import", pasted="房号,姓名\n101,何春生 高血压\n101,何春生\n102,罗夏兰 周末住"
    )
    keys = re.findall(r'name="value_from" value="(.*?)"', page.text)
    page = worker.submit(
        page, "/import", value_column=["same_as"] * 3, value_from=keys, value_to=["no", "", ""]
    )
    worker.submit(page, "/confirm")
    assert [entry for entry in list_roll(app) if entry[-1].isdigit()] == ["何春生 101", "罗夏兰 102"]


def test_staff_decide_the_doubtful_rows(app, worker):
    import_list(worker, "姓名,房号\n刘芳,6栋302\n张明,5栋101\n郑兰,8栋101")
    people_before = count_people(app)
    text = (
        "姓名,房号\n刘芳,6-1-302\n张明,5栋101\n张明,101\n郑兰,9栋202\n林二,3栋202\n何静,7栋101\n何静,7-2-101"
    )
    import_list(worker, text, "entry", "entry", "new", "person", "line", leave="1")
    assert list_roll(app) == ["刘芳 6-1-302", "张明 5栋101", "郑兰 9栋202", "林二 3栋202", "何静 7栋101"]
    assert count_people(app) == people_before + 2


def test_resident_whom_two_rows_repeat_stays_on_the_roll(app, worker):
    import_list(worker, "姓名,房号\n张明,5栋101\n郑兰,8栋101")
    import_list(worker, "姓名,房号\n张明,101\n张明,5-1-101", "entry", "entry", leave="1")
    assert list_roll(app) == ["张明 5栋101"]


def test_undecided_list_cannot_be_confirmed(app, worker):
    page = worker.submit(IMPORT, "/import", pasted="姓名,房号\n张明,5栋101\n张明,101")
    worker.client.post(f"/c/{PLACE}/roll/confirm", data=page.form("/import").values)
    assert list_roll(app) == []


def test_adding_one_resident_and_doctor_compare_flats_alike(app, worker):
    import_list(worker, "姓名,房号\n张明,五栋101")
    form = worker.get(f"/c/{PLACE}/roll/new").form("/new")
    for flat in ("5-101", "5-1-101"):
        response = worker.client.post(form.action, data={**form.values, "name": "张明", "household": flat})
    assert "张明（五栋101）" in response.text
    assert list_roll(app) == ["张明 五栋101"]

    worker.submit(f"/c/{PLACE}/roll/new", "/new", name="张明", household="5-1-101")
    with app.app_context():
        (finding,) = integrity.one_person_each()
    assert "五栋101 and 5-1-101" in finding.what


def test_mistyped_detail_selects_no_namesake(app, worker):
    with app.app_context(), begin_write() as at:
        place = place_queries.place(PLACE)
        resident = actions.add_person(CLOCK_ACTOR, "林二", at, phone="13800000011")
        actions.enrol(place.id, None, resident.id, "6栋302", at)
        assert directory.find_typed(place, "林二 13800000012") is None
        assert directory.find_typed(place, "黄三 13800000012") is None
        assert directory.find_person(place, "林二", phone="13800000012") is None
        assert directory.find_typed(place, "林二 六号楼302").id == resident.id


def test_each_person_on_a_shared_line_is_listed_and_asked_about_separately(app, worker):
    import_list(worker, "#接龙\n1. 刘芳，6栋302\n2. 6栋302\t张明")
    import_list(worker, "刘芳、张明、郑兰 6-1-302", "entry", "new")
    assert sorted(list_roll(app)) == ["刘芳 6-1-302", "张明 6-1-302", "张明 6栋302", "郑兰 6-1-302"]


def test_unreadable_line_is_quoted_and_the_list_stays_in_the_form(worker):
    text = "孙丽\n\n赵德福 已搬走"
    form = worker.get(IMPORT).form("/import")
    response = worker.client.post(form.action, data={**form.values, "pasted": text})
    assert response.status_code == 422
    assert "第 3 行：“赵德福 已搬走”" in response.text
    assert text in response.text


@pytest.mark.each_database
@pytest.mark.essential
def test_doubtful_rows_are_set_aside_and_nobody_is_removed_for_them(app, worker):
    import_list(worker, "房号,姓名\n1-101,韩梅、李雷\n1-102,郑兰\n1-201,何静\n1-202,马强")
    text = "房号,姓名\n1-101,韩梅李雷\n1月2日,郑兰\n1-201,何静\n1-301,孙丽\n2-101,高峰"

    preview = worker.submit(worker.submit(IMPORT, "/import", pasted=text), "/import")
    worker.submit(preview, "/confirm", leave="1")

    assert "第 2 行：1-101的“韩梅李雷”是谁？" in preview.text
    assert "1：2 户，2 人" in preview.text
    assert list_roll(app) == [
        "韩梅 1-101",
        "李雷 1-101",
        "郑兰 1-102",
        "何静 1-201",
        "孙丽 1-301",
        "高峰 2-101",
    ]


def answer(worker, text, **answers):
    page = worker.submit(IMPORT, "/import", pasted=text)
    keys = re.findall(r'name="value_from" value="([^"]*)"', page.text)
    values = [answers.get(key, "") for key in keys]
    return page, worker.submit(
        page, "/import", value_column=["same_as"] * len(keys), value_from=keys, value_to=values
    )


@pytest.mark.parametrize(
    ("bulk", "listed"),
    [
        ("", ["刘芳 1-101", "张伟 1-201"]),
        ("same", ["刘芳 1-101", "张伟 1-201"]),
        ("alike", ["刘芳 1-101", "张伟 1-201", "张伟 3-101"]),
    ],
)
def test_staff_decide_in_one_answer_whether_a_name_at_two_flats_is_one_person(app, worker, bulk, listed):
    text = "房号,姓名,电话\n1-101,刘芳,13800000011\n2-301,劉芳,13800000011\n1-201,张伟,\n3-101,张伟,"

    _questions, preview = answer(worker, text, namesakes=bulk)
    worker.submit(preview, "/confirm")

    assert list_roll(app) == listed
    assert ("暂不导入" in preview.text) == (not bulk)


def remove_first_resident(app, worker, reason):
    with app.app_context():
        entry = list_roll_entries(place_queries.place(PLACE).id)[0]
        entry_id, code = entry.id, entry.code
    worker.submit(f"/c/{PLACE}/roll/{code}", "/remove", reason=reason)
    return entry_id


@pytest.mark.essential
def test_import_brings_back_a_removed_resident_only_when_staff_restore_them(app, worker):
    text = "刘芳 6栋302\n张明 5栋101"
    import_list(worker, text)
    entry_id = remove_first_resident(app, worker, "去世")
    people_before = count_people(app)

    questions, preview = answer(worker, text)
    worker.submit(preview, "/confirm")
    assert "被移出名册，原因：去世" in questions.text
    assert list_roll(app) == ["张明 5栋101"]

    _questions, preview = answer(worker, text, **{"1": f"removed:{entry_id}"})
    worker.submit(preview, "/confirm")
    assert "将恢复 1 位" in preview.text
    assert list_roll(app) == ["刘芳 6栋302", "张明 5栋101"]
    assert count_people(app) == people_before


def test_adding_a_removed_resident_asks_whether_to_restore_them(app, worker):
    import_list(worker, "张明 5栋101")
    entry_id = remove_first_resident(app, worker, "迁出本社区")
    people_before = count_people(app)
    form = worker.get(f"/c/{PLACE}/roll/new").form("/new")
    typed = {"name": "张明", "household": "5-101"}

    asked = worker.client.post(form.action, data={**form.values, **typed})
    assert (asked.status_code, "原因：迁出本社区" in asked.text, list_roll(app)) == (422, True, [])

    worker.client.post(form.action, data={**form.values, **typed, "removed": str(entry_id)})
    assert (list_roll(app), count_people(app)) == (["张明 5栋101"], people_before)


def test_command_imports_nothing_until_its_questions_are_answered(app, worker, tmp_path):
    file = tmp_path / "list.csv"
    file.write_text("房号,业主,租户\n1-101,刘芳,赵强\n1-102,张伟,\n2-101,张伟,")

    def run(*answers):
        with app.test_request_context():
            flags = [f"--answer={each}" for each in answers]
            return CliRunner().invoke(commands.import_roll, [str(file), "--community", PLACE, *flags])

    assert "--answer q0.1=no" in run().output
    assert "--answer namesakes=same" in run("q0.1=no").output
    assert list_roll(app) == []
    assert run("q0.1=no", "namesakes=same").exit_code == 0
    assert list_roll(app) == ["刘芳 1-101", "张伟 1-102"]


def test_flats_that_may_be_the_same_are_shown_on_import_and_can_be_merged(app, worker):
    preview = worker.submit(IMPORT, "/import", pasted="刘芳 6栋302\n马强 6栋303\n孙丽 6302")
    worker.submit(preview, "/confirm")
    assert "“6302”和“6栋302”可能是同一户" in preview.text
    assert "有 1 对户号可能是同一户" in worker.get(f"/c/{PLACE}/roll").text
    form = worker.get(f"/c/{PLACE}/roll/flats").form("/flats")

    assert worker.client.post(form.action, data={**form.values, "merged": "6栋303"}).status_code == 409
    worker.submit(f"/c/{PLACE}/roll/flats", "/flats")

    assert list_roll(app) == ["刘芳 6栋302", "马强 6栋303", "孙丽 6栋302"]


def test_sheets_are_read_together_and_their_rows_are_told_apart(app, worker):
    book = openpyxl.Workbook()
    for building, names in (("1栋", "刘芳"), ("2栋", "张明、刘芳")):
        sheet = book.create_sheet(building)
        sheet.append(["房号", "业主"])
        sheet.append([101, names])
    book.save(file := BytesIO())

    page = worker.submit(IMPORT, "/import", files={"file": ("list.xlsx", file.getvalue())})
    page = worker.submit(page, "/import", value_column="same_as", value_from="2栋!2.1", value_to="new")
    read_again = worker.submit(page, "/import", column=[])  # with no column changed
    worker.submit(read_again, "/confirm")

    assert list_roll(app) == ["刘芳 1栋101", "张明 2栋101", "刘芳 2栋101"]


KINDS = "姓名,房号,用户角色\n刘芳,1-101,业主\n毕小飞,1-101,访客\n赵强,1-102,租户\n何静,1-103,保姆"


def list_flats(app):
    return [entry for entry in list_roll(app) if entry[-1].isdigit()]


def test_page_asks_about_each_kind_of_person_and_remembers_the_answers(app, worker):
    page = worker.submit(IMPORT, "/import", pasted=KINDS)
    assert "共 2 处" in page.text
    assert page.text.count("“用户角色”为“保姆”的行") == 1
    asked = {"value_column": ["person_kind"] * 2, "value_from": ["租户", "保姆"]}
    page = worker.submit(page, "/import", **asked, value_to=["计入", ""])
    assert "回答这些问题" in page.text
    page = worker.submit(
        worker.submit(IMPORT, "/import", pasted=KINDS), "/import", **asked, value_to=["计入", "不计入"]
    )
    assert "第 3 行的“用户角色”为“访客”，未计入。" in page.text
    worker.submit(page, "/confirm")
    import_list(worker, f"{KINDS}\n郑兰,1-104,租户\n冯雪,1-104,保姆")
    assert list_flats(app) == ["刘芳 1-101", "赵强 1-102", "郑兰 1-104"]


def test_command_takes_the_flags_that_it_prints_for_kinds_and_remembers_them(app, worker, tmp_path):
    file = tmp_path / "list.csv"

    def run(text, *values):
        file.write_text(text)
        with app.test_request_context():
            flags = [f"--value={each}" for each in values]
            return CliRunner().invoke(commands.import_roll, [str(file), "--community", PLACE, *flags])

    assert "--value '人员类型:保姆=NEW'  NEW: 计入, 不计入" in run(KINDS).output
    assert list_flats(app) == []
    assert run(KINDS, "人员类型:租户=计入", "人员类型:保姆=不计入").exit_code == 0
    assert run(f"{KINDS}\n郑兰,1-104,租户").exit_code == 0
    assert list_flats(app) == ["刘芳 1-101", "赵强 1-102", "郑兰 1-104"]
