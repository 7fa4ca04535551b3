"""A standalone council's pages state what happened, and nothing that nobody entered."""

from io import BytesIO

import pytest
from journeys.test_small_council_year import BATCH, BENCHES, STEPS, TEA, Year
from pypdf import PdfReader

from builders.sole_community import HOLDERS, PLACE
from micro_projects.disclosure.printouts.pdf_generation import make_due

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]


def reach_meeting(year):
    """Return when the shortlist takes effect."""
    year.open()
    year.propose()
    year.screen()
    year.wait_until(year.post(f"{BATCH}-D1"))
    year.submit("moderator", f"/c/{PLACE}/2026/summary", "/summary")
    return year.post(f"{BATCH}-D2")


class ContraryYear(Year):
    """Its members vote against every proposal."""

    def submit(self, role, path, end="", files=None, **fields):
        if "item-4-no" in fields:
            fields |= {f"item-{number}-no": fields["present"] for number in (1, 2, 3)}
        return super().submit(role, path, end, files, **fields)


def test_meeting_that_votes_everything_down_leads_to_its_notice(app, clock):
    year = ContraryYear(app, clock)
    year.meet(reach_meeting(year), rejected=4)
    assert "没有项目入选" in year.residents[0].get(f"/notices/{BATCH}-D3").text
    year.wait_until(year.post(f"{BATCH}-D3"))
    assert "未入选" in year.residents[0].get(f"/proposals/{TEA}").text


def test_dossier_and_notices_say_only_what_was_entered(app, clock):
    year = Year(app, clock)
    year.meet(reach_meeting(year), rejected=4)
    reader = year.residents[0]
    assert (
        "居民选举"
        not in reader.get(f"/c/{PLACE}/council").text + reader.get(f"/c/{PLACE}/council/seats/1").text
    )
    result = reader.get(f"/notices/{BATCH}-D3").text
    assert "本轮预留" in result
    assert "预算" not in result
    year.wait_until(year.post(f"{BATCH}-D3"))
    assert "提案所列地点：3栋楼前" in year.staff["officer"].get(f"/bulk/{BATCH}/approval").text
    assert "3栋楼前" in year.staff["officer"].get(f"/proposals/{BENCHES}/decision").text
    year.submit("officer", f"/bulk/{BATCH}/approval")
    year.wait(minutes=1)
    year.deliver()
    year.wait(minutes=5)
    make_due(app)
    year.wait(days=14)
    year.wait(days=14)

    def read_dossier(code):
        pages = PdfReader(BytesIO(app.test_client().get(f"/projects/{code}/dossier.pdf").data)).pages
        return "".join("".join(page.extract_text().split()) for page in pages)

    steps = read_dossier(STEPS)
    assert "开工日期" not in steps
    assert f"审定人{HOLDERS['officer']}" in steps
    assert "提案人郑" in steps
    assert "居民正在评价" in steps
    assert "评价进行中" in steps
    assert "版本1" not in read_dossier(BENCHES)
    tea = read_dossier(TEA)
    assert "会议纪要" in tea
    assert "项目申报表" in tea
    review = year.staff["auditor"].get(f"/audit/projects/{BENCHES}").text
    for fact in ("提案所列地点：3栋楼前", "审定人", "验收单", "报销单"):
        assert fact in review
