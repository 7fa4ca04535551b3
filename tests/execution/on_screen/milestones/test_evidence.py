"""Milestone evidence (X5): uploads, times and locations, duplicate photos and monthly reports."""

from __future__ import annotations

import re
from io import BytesIO
from typing import TYPE_CHECKING, Any

import pytest
from PIL import Image

from builders.pictures import PDF
from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works
from micro_projects.community.files import exif
from micro_projects.community.files.uploads import prepare_with_exif
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.notices.display import sentence
from micro_projects.execution.on_screen.milestones import queries as milestone_queries
from micro_projects.execution.project import queries
from support.client import read_refusal
from support.lookups import read_exif
from support.people import People

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def photo(colour: int = 30, *, taken: str = "", spot: bool = False) -> bytes:
    """A phone's photo, with what phones write into it."""
    image, exif_tags = Image.new("RGB", (400, 300), (200, colour, 30)), Image.Exif()
    if taken:
        exif_tags.get_ifd(0x8769)[0x9003] = taken
    if spot:
        exif_tags.get_ifd(0x8825).update({1: "N", 2: (22.0, 33.0, 0.0), 3: "E", 4: (114.0, 6.0, 0.0)})
    buffer = BytesIO()
    image.save(buffer, "JPEG", exif=exif_tags)
    return buffer.getvalue()


@pytest.mark.fast
def test_exif_time_and_location_are_read() -> None:
    metadata = read_exif(photo(taken="2026:04:03 14:02:11", spot=True))
    assert metadata.taken_at is not None
    assert metadata.taken_at.isoformat() == "2026-04-03T14:02:11+08:00"
    assert metadata.spot == (114_100_000, 22_550_000)
    assert read_exif(photo()) == exif.NOTHING
    assert read_exif(photo(taken="yesterday")) == exif.NOTHING


def upload_evidence(
    people: People, base: str, name: str, body: bytes, kind: str = "image/jpeg", **more: Any
) -> None:
    people.post(f"{base}/files", file=(BytesIO(body), name, kind), alt=f"{name}：现场", **more)


@pytest.mark.fast
def test_uploaded_evidence_becomes_public_when_milestone_is_submitted(works: Works, client: Client) -> None:
    works.to_execution()
    people, base = People(client), f"/projects/{works.code}/milestones/1"
    people.as_("contractor1").get(f"{base}/deliver")
    assert (
        read_refusal(people.post(f"{base}/files", 422, file=(BytesIO(PDF), "a.pdf"), alt="找13800138000"))
        == "public_contact"
    )
    upload_evidence(people, base, "扶手", photo(taken="2026:04:03 14:02:11", spot=True), spot="y")
    upload_evidence(people, base, "路面", photo(60, spot=True))
    upload_evidence(people, base, "多余的", photo(90))
    upload_evidence(people, base, "合格证", PDF, "application/pdf")
    gathered = milestone_queries.draft_files(queries.milestone(works.project.id, 1).id)
    assert [row.lon for row, _ in gathered] == [114_100_000, None, None, None]
    people.post(f"{base}/files/{gathered[2].file.token}/withdraw")
    page = people.get(f"{base}/deliver")
    assert "已添加3个。提交前不公开，仅您和社区、街道、区里的工作人员可见" in page
    assert "扶手：现场" in page
    assert "多余的" not in page
    assert "扶手：现场" not in people.as_("contractor2").get(f"{base}/deliver", 403)
    assert "扶手：现场" not in people.post(f"{base}/deliver", 403)
    assert "扶手：现场" not in people.nobody().get(base)
    assert client.get(f"/files/{gathered[0].file.token}/480").status_code == 404
    people.as_("moderator")
    assert client.get(f"/files/{gathered[0].file.token}/480").status_code == 200
    people.as_("contractor1").post(f"{base}/deliver", text="做完了")
    page = people.nobody().get(base)
    assert "照片记录的时间：" in page
    assert "14:02" in page
    assert "照片没有记录时间" in page
    assert "合格证：现场" in page
    assert client.get(f"/files/{gathered[0].file.token}/480").status_code == 200
    people.as_("contractor1").post(f"{base}/files", 409, file=(BytesIO(PDF), "迟到.pdf"), alt="迟到")


def test_reused_photo_shows_warning(works: Works, client: Client) -> None:
    works.to_execution()
    people, first = People(client), f"/projects/{works.code}/milestones/1"
    people.as_("contractor1")
    upload_evidence(people, first, "扶手", photo(taken="2026:04:03 14:02:11"))
    assert "曾被使用" not in people.get(f"{first}/deliver")
    people.post(f"{first}/deliver", text="做完了")
    second = f"/projects/{works.code}/milestones/2"
    upload_evidence(
        people, second, "换个名字", photo(taken="2026:05:09 09:00:00")
    )  # the same picture, told otherwise
    assert "该照片曾被使用" in people.get(f"{second}/deliver")
    people.post(f"{second}/deliver", text="也做完了")
    assert "该照片曾被使用" in people.get(second)
    assert "该照片曾被使用" not in people.get(first)


@pytest.mark.each_database
def test_first_submission_of_photo_counts_as_original(works: Works, client: Client) -> None:
    people, base = People(client).as_("contractor1"), f"/projects/{works.to_execution().code}/milestones"
    for number in (2, 1):
        upload_evidence(people, f"{base}/{number}", "扶手", photo())
    people.post(f"{base}/1/deliver", text="做完了")
    assert "该照片曾被使用" in people.get(f"{base}/2/deliver")
    people.post(f"{base}/2/deliver", text="也做完了")
    assert "该照片曾被使用" in people.as_(SUPERVISOR).get(f"{base}/2/inspect")
    assert "该照片曾被使用" not in people.get(f"{base}/1")


@pytest.mark.each_database
def test_reused_photo_links_to_previous_contractors_milestone(works: Works, client: Client) -> None:
    people, first = People(client), f"/projects/{works.to_execution().code}/milestones/1"
    upload_evidence(people.as_("contractor1"), first, "扶手", photo())
    people.post(f"{first}/deliver", text="头一家做的")
    ProjectPages(works.replaced()).next_firm("contractor2", 5_000)
    upload_evidence(people.as_("contractor2"), first, "扶手", photo())
    people.post(f"{first}/deliver", text="第二家做的")
    (link,) = re.findall(r'曾被使用(?:(?!</p>).)*?href="([^"]+)"', people.nobody().get(first))
    assert "头一家做的" in people.get(link)
    assert "第二家做的" in people.get(f"{first}?photo=none")


def reports(works: Works) -> list[str]:
    from micro_projects.disclosure.log.models import LogEntry
    from micro_projects.extensions import db

    posted = [n for n in log_queries.of_subject(works.project.id) if n.kind == "E2"]
    with works.app.test_request_context("/"):
        return [sentence(db.session.get_one(LogEntry, (n.log_id, n.log_index))) for n in posted]


def test_monthly_report_describes_progress_and_payments(works: Works) -> None:
    works.to_execution().paid("advance", 4_000).verified(1)
    works.pass_days(45)
    report_texts = reports(works)
    assert "这个月做完并核实了“第1步”，全部工作已完成30%。" in report_texts[0]
    assert "这个月拨付¥4,000.00，到现在一共拨付¥4,000.00，合同总价¥16,000.00。" in report_texts[0]
    assert "尚无办理记录，由承接单位负责" in report_texts[0] or "接下来是“第2步”" in report_texts[0]
    works.pass_days(31)
    assert "这个月没有节点通过核实" in reports(works)[-1]
    assert "这个月没有登记新进展。" in reports(works)[-1]


def test_verified_milestone_cannot_be_resubmitted(works: Works, client: Client) -> None:
    works.to_execution().verified(1)
    people = People(client).as_("contractor1")
    people.post(f"/projects/{works.code}/milestones/1/deliver", 409, text="做完了")
    assert queries.milestone(works.project.id, 1).inspected_by is not None


def test_evidence_marked_false_cannot_pass(works: Works, client: Client) -> None:
    people, base = People(client), f"/projects/{works.to_execution().code}/milestones/1"
    people.as_("contractor1").post(f"{base}/deliver", text="做完了")
    for who, step in ((SUPERVISOR, "inspect"), ("worker1", "verify")):
        page = people.as_(who).post(f"{base}/{step}", 422, passed="yes", untrue="y", text="照片是别处的")
        assert ("请在上方选择“不合格，退回”" in page, "照片是别处的" in page) == (True, True)
        people.post(f"{base}/{step}", passed="yes", text="看过了")


def test_a_document_has_no_time_or_location(inside) -> None:
    assert prepare_with_exif(BytesIO(PDF))[1] == exif.NOTHING
