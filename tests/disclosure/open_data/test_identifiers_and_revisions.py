"""What others keep copies of: feeds say when they change, and identifiers carry the publisher's prefix."""

import json
import re
from datetime import timedelta
from zipfile import ZipFile

import feedparser
import icalendar
import pytest
from verification.verifying.conftest import run_verifier

from builders.projects import Works
from builders.simplified import TEA, Batch
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.settings import WrongSetting, from_environment
from micro_projects.verification.evidence import bundle

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def environment(environment):
    prefixes = {"MICRO_PROJECTS_OCDS_PREFIX": "ocds-a1b2c3", "MICRO_PROJECTS_OC4IDS_PREFIX": "oc4ids-d4e5f6"}
    return environment | prefixes


def read_versions(client):
    """Return the first notice's modification time and sequence in the calendar, and its time in the Atom feed."""
    event = icalendar.Calendar.from_ical(client.get("/c/FT-LH/notices.ics").text).walk("VEVENT")[-1]
    entry = feedparser.parse(client.get("/c/FT-LH/notices.atom").data).entries[0]
    return event["LAST-MODIFIED"].dt, int(event["SEQUENCE"]), entry.updated


def test_hiding_redacting_and_restoring_each_modify_subscribed_feeds(inside, client, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.review(TEA)
    batch.close_window()
    pages = Visits(inside, clock)
    versions = [read_versions(client)]

    def send(login, path, **fields):
        clock.forward(timedelta(minutes=5))
        target = pages.sends(login, path, **fields)
        versions.append(read_versions(client))
        return target

    review = send("officer", f"/words/proposal.{proposal.id}/hide", ground="personal", reason="含个人信息。")
    copies = pages.opens("officer", review.replace("/words/reviews/", "/redactions/copies/"))
    send("district", re.search(r"/redactions/QH-\d+-R1", copies.html)[0] + "/confirm")
    send("moderator", f"{review}/decide", outcome="keep", reason="没有个人信息。")
    for values in zip(*versions, strict=True):
        assert list(values) == sorted(set(values))


def test_registered_prefixes_start_every_identifier_and_the_bundle_verifies(inside, clock, founded, tmp_path):
    works = Works(inside, clock, founded).begin().to_execution()
    sign_due(inside)
    path = tmp_path / "bundle.zip"
    path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    with ZipFile(path) as archive:
        files = {name: archive.read(name) for name in archive.namelist() if name.startswith("data/oc")}
    assert json.loads(files["data/ocds-records.json"])["records"][0]["ocid"] == f"ocds-a1b2c3-{works.code}"
    assert json.loads(files["data/oc4ids.json"])["projects"][0]["id"] == f"oc4ids-d4e5f6-{works.code}"
    assert b"unregistered" not in b"".join(files.values())
    assert run_verifier(path)[1]["findings"] == []


def test_a_malformed_prefix_stops_startup(environment):
    with pytest.raises(WrongSetting, match="OCDS_PREFIX"):
        from_environment(environment | {"MICRO_PROJECTS_OCDS_PREFIX": "a1b2c3"})
