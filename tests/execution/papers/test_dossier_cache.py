"""Dossiers are built side by side from cached pages, and only a whole one is kept."""

import os
import sys
from concurrent.futures import ThreadPoolExecutor
from io import BytesIO
from zipfile import ZipFile

import pytest
from pypdf import PdfReader

from builders import papers
from builders.objections import Objecting
from builders.pictures import picture
from micro_projects.community.files import decoder_sandbox
from micro_projects.community.files.models import File
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.extensions import db
from micro_projects.reports.dossier import cache
from micro_projects.web.transactions import begin_write
from support.lookups import locate_part
from support.work_counter import count_calls

pytestmark = pytest.mark.founded


def add_scan(works, content):
    """Record a paper, and return the path of what its dossier is built from."""
    [paper] = papers.record(works, papers.paper(works, "note", text="移交记录", content=content))
    file = db.session.get_one(File, paper.scans[0].file_id)
    return locate_part(file.token, "1920" if file.is_photo else "document")


def download(works):
    return Objecting(works).browser("worker1").get(f"/projects/{works.code}/dossier.pdf?scans=1").data


def count_pictures(pdf):
    return pdf.count(b"/DCTDecode")


def list_cached(works, suffix):
    return list(works.app.extensions["settings"].home.glob(f"cache/dossiers/*.{suffix}"))


def locate_work(works):
    return works.app.extensions["settings"].home / "cache/dossiers/work"


def test_a_repaired_scan_returns_to_the_dossier(approved):
    photo, document = (add_scan(approved, picture(kind)) for kind in ("JPEG", "PDF"))
    for path, damage in (
        (photo, photo.unlink),
        (document, lambda: document.write_bytes(picture("PDF", (9, 9)))),
    ):
        whole = path.read_bytes()
        damage()
        assert count_pictures(download(approved)) == 1
        path.write_bytes(whole)
    assert count_pictures(download(approved)) == 2


def test_a_scan_returns_after_its_renderer_was_killed(approved, monkeypatch):
    add_scan(approved, picture())
    with monkeypatch.context() as patch:
        patch.setattr(decoder_sandbox, "TIMEOUT_SECONDS", 0)
        assert count_pictures(download(approved)) == 0
    assert count_pictures(download(approved)) == 1


def test_the_photos_of_several_papers_share_a_renderer_and_keep_their_order(approved):
    sizes = [(700, 990), (600, 990), (500, 990)]
    for size in sizes:
        add_scan(approved, picture(size=size))
    add_scan(approved, picture(size=(650, 990))).unlink()
    with count_calls() as ran:
        pdf = download(approved)
    assert ran[decoder_sandbox.run_script.__code__] == 1
    assert [image.image.size for page in PdfReader(BytesIO(pdf)).pages for image in page.images] == sizes


def test_a_photo_that_ends_the_renderer_spoils_no_other(approved, monkeypatch):
    add_scan(approved, picture(size=(70, 99)))
    add_scan(approved, picture(size=(960, 1300)))
    download(approved)
    small, large = sorted(path.stat().st_size for path in list_cached(approved, "zip"))
    for path in list_cached(approved, "*"):
        path.unlink()
    monkeypatch.setattr(decoder_sandbox, "MAX_ANSWER_BYTES", (small + large) // 2)
    assert count_pictures(download(approved)) == 1


def test_a_new_photo_renders_no_other_scan_until_something_is_hidden(approved):
    add_scan(approved, picture(size=(700, 990)))
    download(approved)
    add_scan(approved, picture(size=(700, 980)))
    with count_calls() as ran:
        assert count_pictures(download(approved)) == 2
    assert ran[decoder_sandbox.run_script.__code__] == 1

    for path in list_cached(approved, "zip"):
        os.truncate(path, 30)
    list_cached(approved, "pdf")[0].unlink()
    assert count_pictures(download(approved)) == 2

    cache.remove_stale_copies(approved.app)
    assert len(list_cached(approved, "zip")) == 2
    with begin_write() as now:
        mask_actions.hide("project", approved.project, approved.project.place_id, now)
    cache.remove_stale_copies(approved.app)
    assert list_cached(approved, "*") == []


def test_the_cache_keeps_the_newest_copies_that_fit(approved, monkeypatch):
    add_scan(approved, picture())
    monkeypatch.setattr(cache, "MAX_BYTES", len(download(approved)))
    cache.remove_stale_copies(approved.app)
    assert [path.suffix for path in list_cached(approved, "*")] == [".pdf"]


def test_a_slow_dossier_holds_up_no_other(approved):
    path = add_scan(approved, picture())
    scan = path.read_bytes()
    path.unlink()
    os.mkfifo(path)
    staff, address = Objecting(approved).browser("worker1"), f"/projects/{approved.code}/dossier.pdf"
    with ThreadPoolExecutor() as pool:
        slow = pool.submit(staff.get, f"{address}?scans=1")
        with path.open("wb") as disk:  # opens once the slow build is reading
            assert pool.submit(approved.app.test_client().get, address).result(60).status_code == 200
            assert len(list(locate_work(approved).iterdir())) == 1  # on the data's disk, not in memory
            disk.write(scan)
    assert count_pictures(slow.result().data) == 1


def test_the_pages_of_a_killed_build_are_deleted(approved):
    for name in ("killed", "running"):
        (locate_work(approved) / name).mkdir(parents=True)
        (locate_work(approved) / name / "1.pdf").touch()
    os.utime(locate_work(approved) / "killed", (0, 0))
    cache.remove_stale_copies(approved.app)
    assert [path.name for path in locate_work(approved).iterdir()] == ["running"]


@pytest.mark.skipif(sys.platform != "linux", reason="relies on Linux")
def test_the_years_archive_says_that_the_disk_is_full(approved):
    staff, address = Objecting(approved).browser("worker1"), "/reports/FT-LH/2026/dossiers.zip"
    work = locate_work(approved)
    work.parent.mkdir(parents=True, exist_ok=True)
    work.symlink_to("/proc")  # has no free space
    assert staff.get(address, buffered=True).refusal == "no_space"
    work.unlink()
    assert ZipFile(BytesIO(staff.get(address, buffered=True).data)).testzip() is None
