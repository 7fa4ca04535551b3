"""What a purchase on paper shows once it has ended: in the annual report, on its page and in the list."""

from io import BytesIO

import pytest
from docx import Document

from builders import papers
from builders.pictures import picture
from builders.projects import Works
from micro_projects.community.files.actions import prepare
from micro_projects.kernel.money import Money
from micro_projects.supervision.oversight.visits.actions import post_update
from micro_projects.supervision.oversight.visits.update_rules import Progress
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def works(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    return works.born(Money.yuan(5_000), "goods", title="楼下添两张长椅")


def test_finished_purchase_shows_its_cost_and_photos_and_its_shop_only_as_payee(works, client):
    papers.record(
        works,
        papers.paper(works, "acceptance"),
        papers.paper(works, "payment", yuan=4_321, party="街口五金店"),
        papers.paper(works, "account", yuan=4_321),
    )
    for shows in ("before", "after"):
        photo = prepare(BytesIO(picture()))
        with begin_write() as now:
            post_update(works.as_("worker1"), works.project, Progress("楼下"), now, photo=photo, shows=shows)
    page = client.get(f"/projects/{works.code}").text
    assert "收款方：街口五金店" in page
    assert 'class="party"' not in page
    cards = client.get("/c/FT-LH/projects?part=finished").text
    assert "支出¥4,321" in cards
    assert "收款方：街口五金店" in cards

    client.post("/sign-in", data={"login": "officer", "password": PASSWORD, "next": ""})
    report = Document(BytesIO(client.get("/reports/FT-LH/2026/annual.docx").data))
    text = "\n".join(paragraph.text for paragraph in report.paragraphs)
    assert "（一）楼下添两张长椅" in text
    assert "实际花费4,321.00元" in text
    assert len(report.inline_shapes) == 2


def test_stopped_project_is_listed_with_the_terminated_ones(works, client):
    papers.record(works, papers.paper(works, "account", is_partial=True))
    listed = {
        part: "楼下添两张长椅" in client.get(f"/c/FT-LH/projects?part={part}").text
        for part in ("running", "finished", "terminated")
    }
    assert listed == {"running": False, "finished": False, "terminated": True}
