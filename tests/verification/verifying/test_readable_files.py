"""Forged pages and tables in a bundle are rejected, even with a recomputed manifest."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime

import pytest
from verification.verifying.bench import with_manifest
from verification.verifying.conftest import Ask, finding_codes
from verification.verifying.story import build_sample_log

from micro_projects.verification.verifying.case import Entry
from micro_projects.verification.verifying.checks import tables

PAGE, TABLE = "index.html", "data/ledger.csv"
Forge = Callable[[str], str]


def changed(old: str, new: str) -> Forge:
    def forge(text: str) -> str:
        assert old in text
        return text.replace(old, new, 1)

    return forge


def append_row(html: str) -> Forge:
    return changed("</ol>", f"<li>{html}</li></ol>")


FORGED: dict[str, tuple[str, Forge, str]] = {
    "an amount in a table": (TABLE, changed("69000.00", "89000.00"), "table_other"),
    "a posting left out": (TABLE, lambda text: text[: text.rstrip().rindex("\n") + 1], "table_other"),
    "a posting of another project": (TABLE, changed("FT-LH-2026-001", "FT-LH-2026-002"), "table_other"),
    "a sentence of the page": (PAGE, changed("money.pay project", "money.pay nobody"), "page_sentence"),
    "a disclosure left off the page": (
        PAGE,
        lambda text: text[: text.index("<li>")] + text[text.index("</li>") + 5 :],
        "page_lacks",
    ),
    "an amount nobody disclosed": (PAGE, append_row("¥96,031.00"), "page_figure"),
    "an amount under a disclosure without it": (
        PAGE,
        changed("</a> money.pay", "</a> ¥96,031.00 money.pay"),
        "page_figure",
    ),
    "a small figure, such as votes or a day": (
        PAGE,
        changed("</a> money.pay", "</a> 17 money.pay"),
        "page_figure",
    ),
    "a disclosure that is not there": (
        PAGE,
        append_row('<a href="logs/QH/disclosures/9999.json">9999</a>'),
        "page_absent",
    ),
    "an amount above the story": (PAGE, changed("<ol>", "<p>¥96,031.00</p><ol>"), "page_figure"),
    "another root to compare with paper": (PAGE, changed("<ol>", f"<p>{'0f' * 32}</p><ol>"), "page_figure"),
}


@pytest.mark.parametrize("what", FORGED)
def test_forged_page_or_table_fails_and_is_named(ask: Ask, what: str) -> None:
    path, forge, code = FORGED[what]
    files = build_sample_log().files()
    status, report = ask(with_manifest(files | {path: forge(files[path].decode()).encode()}))
    assert (status, finding_codes(report)) == (1, {("readable", code)})
    assert {line["where"] for line in report["findings"]} == {path}


def test_files_not_derived_from_log_are_reported_as_unproved(ask: Ask) -> None:
    files = build_sample_log().files()
    more = {"data/summary.csv": b"a,b\r\n", "check.html": b"green", "about.txt": b"all is well"}
    _, report = ask(with_manifest(files | more))
    unproven = {(line["where"], line["code"]) for line in report["cannot"] if line["check"] == "readable"}
    assert unproven == {
        (PAGE, "page_words"),
        ("about.txt", "table_not_made"),
        ("check.html", "program_unproved"),
        ("data/summary.csv", "table_not_made"),
    }


def test_table_may_have_different_columns_but_shared_ones_must_match(ask: Ask) -> None:
    files = build_sample_log().files()
    lines = files[TABLE].decode().splitlines()
    older = [line.rpartition(",")[0] for line in lines]
    for rows, code in ((older, None), ([*older[:-1], older[-1].replace("2026", "2027", 1)], "table_other")):
        _, report = ask(with_manifest(files | {TABLE: "\r\n".join(rows).encode()}))
        assert finding_codes(report) == ({("readable", code)} if code else set())
        assert code or ("readable", "table_shape") in finding_codes(report, "cannot")


def test_missing_content_without_redaction_entry_fails(ask: Ask) -> None:
    bench = build_sample_log()
    for name in list(bench.told[3]["parts"]):
        bench.withhold(3, name)
    status, report = ask(bench.files())
    assert (status, finding_codes(report)) == (1, {("content", "part_gone")})


@pytest.mark.parametrize(
    ("name", "older", "today"),
    [
        (
            "payments.csv",
            b"invoice_number\r\n24442000000123456789\r\n",
            b"invoice_number\r\n'24442000000123456789\r\n",
        ),
        ("ocds-releases.json", b'{"roles": ["supplier"]}', b'{"roles": ["tenderer", "supplier"]}'),
    ],
)
def test_older_export_format_is_not_reported_as_forgery(name: str, older: bytes, today: bytes) -> None:
    assert tables._compare_file(name, older, today).code == "table_shape"
    assert (
        tables._compare_file(name, today.replace(b"supplier", b"payer").replace(b"789", b"780"), today).code
        == "table_other"
    )


@pytest.mark.parametrize("community", ["FT-LH", "FT-C1", "FT-C12", "FT-E2"])
@pytest.mark.parametrize("notice", ["", "-E2", "-E2.11"])
def test_project_code_is_parsed_when_community_code_resembles_notice_code(
    community: str, notice: str
) -> None:
    project, at = f"{community}-2026-001", datetime(2026, 3, 2, tzinfo=UTC)
    entry = Entry("QH", 1, "", "notice.E2", community, f"project:{project}{notice}", at, None)
    assert tables._to_disclosure(entry, {}).about == project
