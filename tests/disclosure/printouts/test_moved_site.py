"""After a change of address, newly printed sheets follow it and the stored ones stay as they are."""

from __future__ import annotations

import hashlib
import json
from dataclasses import replace

import pytest
from disclosure.printouts.test_printouts import ADDRESS, facts, photo, print_all, read, sign_in, stored
from sqlalchemy import select, text

from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from support.photo import read_code, render_pdf_page

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def code(story) -> str:
    """A notice whose sheets were made at http://127.0.0.1."""
    posted = story.post("D1", story.subjects(1), **facts(1))
    print_all(story)
    return posted


def move(story, base_url: str) -> None:
    story.app.extensions["settings"] = replace(story.app.extensions["settings"], base_url=base_url)


@pytest.mark.parametrize("base_url", ["https://localhost", "https://127.0.0.1"])
def test_sheets_follow_a_new_host_or_scheme(story, client, code, base_url) -> None:
    original = stored(code)["a4"].pdf
    move(story, base_url)
    for address in ADDRESS.values():
        assert f"{base_url}/notices/{code}" in read(client.get(address.format(code)).data)
    redrawn = client.get(f"/notices/{code}.pdf").data
    assert read_code(render_pdf_page(redrawn)).startswith(f"{base_url}/v/QH/")
    assert client.get(f"/notices/{code}.pdf?stored").data == original != redrawn


def test_sheet_of_an_earlier_release_counts_as_bearing_the_host_of_its_log(story, client, code) -> None:
    db.session.execute(text("DROP TRIGGER notice_sheet_fixed"))
    db.session.execute(text("UPDATE notice_sheet SET base_url = NULL"))
    db.session.commit()
    assert client.get(f"/notices/{code}.pdf").data == stored(code)["a4"].pdf
    move(story, "http://localhost")
    assert "http://localhost/notices/" in read(client.get(f"/notices/{code}.pdf").data)


def test_posting_report_cites_the_sheet_that_is_now_printed(story, client, code) -> None:
    move(story, "http://localhost")
    sign_in(client, "worker1")
    printed = client.get(f"/notices/{code}.pdf").data
    client.post(
        f"/notices/{code}/report", data={"board": "北门", "photo": photo(), "photo_alt": "北门公告栏"}
    )
    db.session.rollback()
    entry = db.session.scalars(select(LogEntry).where(LogEntry.kind == "notice.posted")).one()
    report = json.loads(db.session.get_one(ContentPart, (entry.log_id, entry.index, "facts")).body)
    assert report["sheet"] == hashlib.sha256(printed).hexdigest() != stored(code)["a4"].sha256.hex()


def test_sheets_of_a_trial_say_so_until_the_site_has_https(story, client, code) -> None:
    assert all("试用网站" in read(row.pdf) for row in stored(code).values())
    move(story, "https://127.0.0.1")
    assert "试用网站" not in read(client.get(f"/notices/{code}.pdf").data)
