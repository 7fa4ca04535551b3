"""Any edit to a bundle's readable page fails verification, and published pages keep rendering as they did."""

import hashlib
import io
import json
import re
from zipfile import ZipFile

import pytest
from verification.verifying.bench import with_manifest, zipped
from verification.verifying.conftest import finding_codes, run_verifier

from builders.forged_pages import forge_page
from builders.projects import Works
from micro_projects.disclosure.log.writer import PAGE_REVISION
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.verification.evidence import bundle, vocabulary
from micro_projects.verification.verifying.readable.page import SignedLog, render_page
from micro_projects.verification.verifying.readable.vocabulary import load_revisions

FORGERIES = {
    "an amount replaced by another of its entry": (
        r"<dd>(¥[\d,.]+)(</dd>.*?<dd>)(?!\1)(¥[\d,.]+)",
        r"<dd>\3\2\3",
    ),
    "a notice backdated": (r"(</a></td><td>\d+年\d+月)\d+日", r"\g<1>1日"),
    "a period changed": (r"<td>[35]</td>(<td>[^<]*24:00)", r"<td>7</td>\1"),
    "a table deleted": (r"(?s)<table><caption>.*?</table>", ""),
    "a reason rewritten": (r"(<dt>理由</dt><dd>)[^<]+", r"\1领导指定"),
    "a row hidden by a style": (r"</style>", "details { display: none; }</style>"),
    "the revision removed": (r'<meta name="page-revision"[^>]*>', ""),
}


@pytest.mark.founded
def test_any_edit_of_bundle_index_page_fails_verification(inside, clock, founded, tmp_path):
    Works(inside, clock, founded).begin().to_execution()
    sign_due(inside)
    with ZipFile(io.BytesIO(b"".join(bundle.make("FT-LH/2026")))) as archive:
        files = {name: archive.read(name) for name in archive.namelist()}
    page = files["index.html"].decode()

    def verify(text):
        return run_verifier(
            zipped(with_manifest(files | {"index.html": text.encode()}), tmp_path / "bundle.zip")
        )

    status, report = verify(page)
    assert status == 3, report["findings"]
    assert ("readable", "page_words") not in finding_codes(report, "cannot")
    for what, (pattern, replacement) in FORGERIES.items():
        forged = re.sub(pattern, replacement, page, count=1)
        assert forged != page, what
        status, report = verify(forged)
        assert (status, finding_codes(report)) == (1, {("readable", "page_differs")}), what
    status, report = verify(re.sub(r'(page-revision" content=")\d+', r"\g<1>999", page))
    assert (status, finding_codes(report)) == (1, {("readable", "page_newer")})


@pytest.mark.founded
def test_new_bundle_cannot_pose_as_an_older_one(inside, clock, founded, tmp_path):
    Works(inside, clock, founded).begin().to_execution()
    sign_due(inside)
    with ZipFile(io.BytesIO(b"".join(bundle.make("FT-LH/2026")))) as archive:
        files = {name: archive.read(name) for name in archive.namelist() if "verifier/" not in name}
    (tmp_path / "checkpoint").write_bytes(files["logs/QH/checkpoint"])

    def verify(changed):
        path = zipped(with_manifest(changed), tmp_path / "bundle.zip")
        status, report = run_verifier(path, "--at-least", str(tmp_path / "checkpoint"))
        return status, finding_codes(report)

    page = forge_page(files["index.html"])
    for revision in (b'<meta name="page-revision" content="3">', b""):
        files["index.html"] = re.sub(rb'<meta name="page-revision"[^>]*>', revision, page)
        assert verify(files) == (1, {("readable", "page_older")})
    unmarked = {name: re.sub(rb'\\"page_revision\\":\d+,', b"", body) for name, body in files.items()}
    assert ("content", "other_content") in verify(unmarked)[1]


def test_entries_demand_a_page_revision_that_exists():
    assert len(load_revisions()) >= PAGE_REVISION


def test_no_label_is_missing_from_the_vocabulary(app):
    known = {key for revision in load_revisions() for key in revision}
    assert vocabulary.find_changes().keys() <= known, "run scripts/page_vocabulary.py"


def make_form(index, kind, facts, **parts):
    entry = {"kind": kind, "subject": "project:FT-LH-2026-001", "issued_at": "2026-03-02T01:00:00Z"}
    parts = {"text": {"text": "<b>一句话</b>"}, "facts": {"text": json.dumps(facts)}, **parts}
    manifest = {"parts": [{"name": name} for name in parts]}
    return {"index": index, "entry": json.dumps(entry), "manifest": json.dumps(manifest), "parts": parts}


def render_sample():
    notice = {
        "notice": "FT-LH-2026-001-E1",
        "title": "<i>坡道</i>",
        "period": {"days": 3, "ends_at": "2026-03-05T16:00:00Z"},
        "quotations": [{"fen": 123456, "name": {"part": "person-1"}, "text": "2026-13-45"}],
        "retention_share": 300,
        "satisfaction": 45,
        "balances": {"pool": -5},
        "days": {"2026-10-01": False},
        "proposals": [{"vote": {"yes": 3}, "kind": "works", "until": "2026-03-05T16:00:00Z"}],
    }
    forms = [
        make_form(0, "notice.E1", notice, **{"person-1": None, "photo-1": {"media": "image/jpeg"}}),
        make_form(1, "money.pay", {"postings": [{"number": 1, "from": "pool", "to": "paid", "fen": 100}]}),
        make_form(2, "objection.filed", {"objection": "Y1"}, minutes={"media": "application/pdf"}),
        make_form(3, "redaction", {}),
        make_form(4, "calendar.changed", {}),
    ]
    return render_page("FT-LH-2026-001", [SignedLog("QH", 5, bytes(32), [b"k" * 32], forms)], 1)


def test_values_are_formatted_and_user_text_stays_text():
    page = render_sample().decode()
    for text in (
        "¥1,234.56",
        "-¥0.05",
        "3%",
        "4.5",
        "2026年3月5日 周四 24:00",
        "（已依法遮盖）",
        "2026-13-45",
    ):
        assert text in page
    assert "&lt;i&gt;坡道" in page
    assert not re.search("<[bi]>", page)


def test_the_first_revision_renders_as_it_was_published():
    """If this fails, published bundles no longer verify: make the change depend on a new revision instead."""
    first = json.dumps(load_revisions()[0], sort_keys=True).encode()
    assert (
        hashlib.sha256(first + render_sample()).hexdigest()
        == "9fdca007a32e824c3f7aa5bd31e1b32e00373b3828cc7ad6313b362d237085e5"
    )


def test_labels_of_released_revisions_are_unchanged():
    released = json.dumps(load_revisions()[:3], sort_keys=True).encode()
    expected = "9c82fc76a7e9960f594e85a35ad9b21875aa2b4a59dc0b019abc5f9d4a360732"
    assert hashlib.sha256(released).hexdigest() == expected
