"""A council that uses no ID numbers imports its own list, and nobody is listed twice."""

import re
from itertools import product

import pypdfium2
import pytest
from sqlalchemy import func, select

from builders import sole_community
from builders.sole_community import PLACE
from micro_projects.community.people import actions, directory, integrity, queries
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write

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
        entries = queries.roll(place_queries.place(PLACE).id)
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
    text = "孙丽 5栋101\n\n赵德福 已搬走"
    form = worker.get(IMPORT).form("/import")
    response = worker.client.post(form.action, data={**form.values, "pasted": text})
    assert response.status_code == 422
    assert "第 3 行：“赵德福 已搬走”" in response.text
    assert text in response.text
