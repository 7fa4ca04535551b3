"""An unmodified bundle verifies at any stage and after any lawful redaction."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import timedelta
from functools import partial
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest
from click.testing import CliRunner
from verification.verifying.bench import with_manifest, zipped
from verification.verifying.conftest import finding_codes, run_verifier

from builders.cycles import dates
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.proposals import TEXT
from micro_projects.community.people import actions as people_actions
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import succession
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import urgent_actions
from micro_projects.verification.evidence import bundle
from micro_projects.verification.evidence.commands import evidence
from micro_projects.verification.evidence.refusals import NO_SIZE, NO_SUCH
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]

YEAR = "FT-LH/2026"
OTHER_TABLE = {("readable", "table_other")}
Verify = Callable[[str], Any]


@pytest.fixture
def works(inside, clock, founded) -> Works:
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    return builder


@pytest.fixture
def verify(inside, tmp_path: Path) -> Verify:
    def report(code: str) -> Any:
        sign_due(inside)
        db.session.rollback()
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(code)))
        return run_verifier(tmp_path / "bundle.zip")[1]

    return report


def redact_parts(works: Works, entry: LogEntry, names: list[str]) -> None:
    entry, of_log = redaction_queries.entry("QH", entry.index)
    with begin_write() as now:
        row = redaction_actions.request(
            works.as_("officer"), entry, of_log, names, "personal", "第四十七条", now
        )
    with begin_write() as now:
        redaction_actions.confirm(works.as_("district"), row, of_log, now)


def test_project_bundle_verifies_while_other_projects_progress(works: Works, verify: Verify) -> None:
    first = works.to_execution().code
    works.born(who="resident02", title="东门路灯")
    works.clock.forward(timedelta(hours=1))
    works.procuring()
    assert verify(first)["findings"] == []


def test_bundle_verifies_for_proposal_without_own_log_entry(
    works: Works, verify: Verify, tmp_path: Path
) -> None:
    code = works.screened(False).code
    report = verify(code)
    assert report["findings"] == []
    assert ("files", "manifest_of") in finding_codes(report, "cannot"), "nothing is disclosed of it before D1"
    while not log_queries.posted("FT-LH-2026-D1"):
        works.pass_days(7)
    report = verify(code)
    assert report["findings"] == []
    assert ("files", "manifest_of") not in finding_codes(report, "cannot")
    with ZipFile(tmp_path / "bundle.zip") as opened:
        files = with_manifest({name: opened.read(name) for name in opened.namelist()}, "FT-LH-2026-999")
    expected = {("files", "manifest_of"), ("readable", "page_differs")}  # the page names its subject too
    assert finding_codes(run_verifier(zipped(files, tmp_path / "b.zip"))[1]) == expected, "D1 names them all"


def test_bundle_with_redacted_comments_verifies(works: Works, verify: Verify) -> None:
    for who in ("resident01", "resident02", "resident03"):
        works.screened(who=who)
    while not log_queries.posted("FT-LH-2026-D1"):
        works.pass_days(7)
    entry = log_queries.entry_of(log_queries.notice("FT-LH-2026-D1"))
    redact_parts(
        works, entry, [part.name for part in log_queries.parts(entry) if part.name.startswith("said-")]
    )
    assert verify(YEAR)["findings"] == []


@pytest.mark.each_database
def test_planned_year_has_no_bundle_or_download_link(works: Works, verify: Verify, client) -> None:
    with begin_write() as at:
        phases = dates(at + timedelta(days=365))
        cycle_actions.plan(works.as_("moderator"), works.founded.place(), 2027, Ruleset(), phases, at)
    assert verify(YEAR)["findings"] == []
    answer = client.get("/evidence/FT-LH/2027.zip")
    assert (answer.status_code, "尚未公开任何内容" in answer.text) == (404, True)
    assert ["/evidence/" in client.get(f"/c/FT-LH/{y}/proof").text for y in (2026, 2027)] == [True, False]


def test_fully_redacted_contract_does_not_fail_final_account_check(works: Works, verify: Verify) -> None:
    works.born().registered().to_the_end()
    (signed,) = (
        entry for entry in log_queries.entries_of(works.project.ref) if entry.kind == "money.contract"
    )
    redact_parts(works, signed, ["facts", "text"])
    report = verify(works.code)
    assert report["findings"] == []
    assert ("ledger", "no_facts") in finding_codes(report, "cannot")


def check_changed_file(tmp_path: Path, name: str, old: bytes, new: bytes) -> set[tuple[str, str]]:
    """Return the findings about the last bundle once a value in one of its data files is changed."""
    with ZipFile(tmp_path / "bundle.zip") as opened:
        files = {path: opened.read(path) for path in opened.namelist()}
    assert old in files[f"data/{name}"]
    files[f"data/{name}"] = files[f"data/{name}"].replace(old, new)
    return finding_codes(run_verifier(zipped(with_manifest(files), tmp_path / "b.zip"))[1])


def list_earlier_files(report: Any) -> set[str]:
    assert report["findings"] == []
    return {line["where"] for line in report["cannot"] if line["code"] == "table_earlier"}


def test_a_bundle_of_each_format_version_verifies_but_no_other_value_does(
    works: Works, verify: Verify, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    works.to_execution().verified(1, 2).accepted().pass_days(14)
    assert list_earlier_files(verify(works.code)) == set()
    assert check_changed_file(tmp_path, "projects.csv", b",settling,", b",accepted,") == OTHER_TABLE
    for version in sorted(Version, reverse=True)[1:]:
        monkeypatch.setattr(export, "Dataset", partial(Dataset, version=version))
        assert ("data/projects.csv" in list_earlier_files(verify(works.code))) == (version == Version.V0_1)
    assert check_changed_file(tmp_path, "projects.csv", b",accepted,", b",closed,") == OTHER_TABLE


def test_final_value_as_the_first_version_wrote_it_is_noted_not_failed(
    works: Works, verify: Verify, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    ProjectPages(works.to_execution().paid("advance", 4_000).replaced()).next_firm("contractor1", 9_000)
    works.verified(1).pass_days(31)
    works.accepted().paid("milestone", 9_000, 1).settled().pass_days(1)
    final_value = b'"finalValue": {"amount": %d'
    assert verify(works.code)["findings"] == []
    assert check_changed_file(tmp_path, "oc4ids.json", final_value % 9000, final_value % 13000) == OTHER_TABLE
    monkeypatch.setattr(export, "Dataset", partial(Dataset, version=Version.V0_1))
    assert "data/oc4ids.json" in list_earlier_files(verify(works.code))
    assert (
        check_changed_file(tmp_path, "oc4ids.json", final_value % 13000, final_value % 13001) == OTHER_TABLE
    )


def test_replacement_progress_as_the_first_version_wrote_it_is_noted_not_failed(
    works: Works, verify: Verify, monkeypatch: pytest.MonkeyPatch
) -> None:
    works.to_execution()
    ProjectPages(works.verified(1).replaced()).next_firm("contractor2", 11_000)
    assert list_earlier_files(verify(YEAR)) == set()
    monkeypatch.setattr(export, "Dataset", partial(Dataset, version=Version.V0_1))
    assert "data/projects.csv" in list_earlier_files(verify(YEAR))


def test_bundle_includes_entries_disclosed_while_signing_key_was_lost(
    works: Works, verify: Verify, inside
) -> None:
    settings = inside.extensions["settings"]
    works.to_execution()
    assert verify(works.code)["findings"] == []
    signing_keys.destroy(settings.keys, "QH", 1)
    works.paid("advance", 4_000)
    (signed,) = (
        entry for entry in log_queries.entries_of(works.project.ref) if entry.kind == "money.contract"
    )
    redact_parts(works, signed, ["text"])
    succession.after_loss(settings.keys, settings.base_url)
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2).settled()
    for code in (works.code, YEAR):
        report = verify(code)
        assert report["findings"] == []
        cannot = {code for _check, code in finding_codes(report, "cannot")}
        assert cannot & {"unsigned_named", "unsigned_missing", "postings_missing"} == {"unsigned_named"}


@pytest.mark.each_database
@pytest.mark.logs_errors
def test_a_log_that_was_never_signed_is_in_the_bundle(
    works: Works, verify: Verify, inside, tmp_path: Path
) -> None:
    settings = inside.extensions["settings"]

    def lose_the_log() -> None:
        signing_keys.set_aside(settings.keys)
        settings.keys.chmod(0o755)  # others may read it: nothing is signed
        sign_due(inside)
        settings.keys.chmod(0o700)
        succession.after_loss(settings.keys, settings.base_url)

    works.to_execution()
    sign_due(inside)
    redact_parts(works, log_queries.entry_of(log_queries.notice("FT-LH-2026-C1")), ["text"])
    lose_the_log()
    works.paid("advance", 4_000)
    lose_the_log()
    works.verified(1, 2).paid("milestone", 3_000, 1)
    reports = [verify(code) for code in (works.code, YEAR)]
    with ZipFile(tmp_path / "bundle.zip") as opened:
        files = {name: opened.read(name) for name in opened.namelist()}
    for report in reports:
        assert report["findings"] == []
        cannot = {code for _check, code in finding_codes(report, "cannot")}
        assert cannot & {"unsigned_named", "unsigned_missing", "predecessor_missing"} == {"unsigned_named"}
    for log_id in ("QH", "QH-3"):
        bare = {
            path: body
            for path, body in files.items()
            if not path.endswith((f"/{log_id}/key", f"/{log_id}/checkpoint"))
        }
        assert run_verifier(zipped(with_manifest(bare), tmp_path / "b.zip"))[0] == 1, "these were signed"
    path = "logs/QH-2/disclosures/0.json"
    changed = with_manifest(files | {path: files[path].replace(b"log.begun", b"log.began")})
    assert ("leaf", "other_leaf") in finding_codes(run_verifier(zipped(changed, tmp_path / "b.zip"))[1])


def test_bundle_is_refused_until_successor_log_covering_redaction_is_signed(
    works: Works, verify: Verify, inside
) -> None:
    settings = inside.extensions["settings"]
    assert verify(YEAR)["findings"] == []
    signing_keys.destroy(settings.keys, "QH", 1)
    redact_parts(works, log_queries.entry_of(log_queries.notice("FT-LH-2026-C1")), ["text"])
    succession.after_loss(settings.keys, settings.base_url)
    with pytest.raises(Refused, match="not_signed_yet"):
        bundle.make(YEAR)
    assert verify(YEAR)["findings"] == []


def test_rewriting_bundle_deletes_old_cosignature_file(works: Works, inside, tmp_path: Path) -> None:
    sign_due(inside)
    beside = tmp_path / "b.zip.cosignatures"
    beside.write_text("of an earlier head")
    assert CliRunner().invoke(evidence, [YEAR, "-o", str(tmp_path / "b.zip")]).exit_code == 0
    assert not beside.exists()


@pytest.mark.each_database
def test_oversized_size_or_year_argument_is_refused_as_not_found(
    works: Works, inside, tmp_path: Path
) -> None:
    sign_due(inside)
    for many in (10, 23):
        for arguments, why in (([YEAR, "--size", "9" * many], NO_SIZE), ([f"FT-LH/{'9' * many}"], NO_SUCH)):
            error = CliRunner().invoke(evidence, [*arguments, "-o", str(tmp_path / "b.zip")]).exception
            assert isinstance(error, Refused)
            assert error.refusal == why


def test_subsecond_timestamps_verify_in_current_and_older_format(
    works: Works, verify: Verify, tmp_path: Path
) -> None:
    works.born().registered()
    works.clock.forward(timedelta(microseconds=230_811))
    assert verify(works.procuring().code)["findings"] == []
    with ZipFile(tmp_path / "bundle.zip") as opened:
        files = {name: opened.read(name) for name in opened.namelist()}
    name, dated = "data/ocds-releases.json", rb'("datePublished": "[^"+]*)(:[0-9]{2})\+'
    for seconds, faults in ((rb"\2.230811", set()), (b":59.230811", {("readable", "table_other")})):
        other = re.sub(dated, rb"\1" + seconds + b"+", files[name])
        assert other != files[name]
        changed = zipped(with_manifest(files | {name: other}, works.code), tmp_path / "b.zip")
        assert finding_codes(run_verifier(changed)[1]) == faults


def test_bundles_verify_for_community_code_resembling_notice_code(works: Works, verify: Verify) -> None:
    with begin_write() as now:
        admin = works.as_("admin")
        place = place_actions.add_place(
            admin, place_queries.place("FT"), "community", "FT-C12", "景田社区", "", now
        )
        people_actions.add_role_holding(
            admin, place.id, works.as_("worker2").id, "moderator", works.today(), None, now
        )
    with begin_write() as now:
        cycle = cycle_actions.plan(works.as_("worker2"), place, 2026, Ruleset(), dates(now), now)
        cycle_actions.apply_council_decision(cycle.id, True, works.as_("worker2"), now)
        cycle_actions.open_cycle(works.as_("officer"), cycle, now)
        urgent_actions.order(works.as_("officer"), works.as_("worker1").id, cycle, TEXT, now, matter=None)
    works.pass_days(14)
    assert verify("FT-C12/2026")["findings"] == []
    assert verify("FT-C12-2026-001")["findings"] == []
