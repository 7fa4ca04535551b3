"""A stranger at home with a bundle refuses each forgery of it, with a reader of their own: mended manifest or not."""

import json

import pytest
from independent.bundle_reader import read
from independent.reader import Bad
from verification.verifying.bench import with_manifest
from verification.verifying.story import story

ENTRY = "logs/QH/disclosures/3.json"


@pytest.mark.parametrize(
    ("path", "old", "new", "why"),
    [
        ("index.html", "</a> money.pay", "</a> ¥96,031.00 money.pay", "amount"),
        ("index.html", "money.pay project", "money.pay nobody", "sentence"),
        ("index.html", "<ol>", "<p>¥96,031.00</p><ol>", "rows"),
        ("data/ledger.csv", "69000.00", "89000.00", "ledger"),
        (ENTRY, "round:FT-LH-2026-R1", "round:FT-LH-2026-R2", "leaf"),
        (ENTRY, r"\"size\":737", r"\"size\":738", "content"),
        (ENTRY, '"size": 32, "salt": "0', '"size": 32, "salt": "1', "part"),
    ],
)
def test_each_forgery_is_refused(path: str, old: str, new: str, why: str) -> None:
    files = story().files()
    read(files, "QH")
    text = files[path].decode()
    assert old in text
    forged = files | {path: text.replace(old, new, 1).encode()}
    with pytest.raises(Bad, match="manifest"):
        read(forged, "QH")
    with pytest.raises(Bad, match=why):
        read(with_manifest(forged), "QH")


def test_a_manifest_of_another_log_is_refused() -> None:
    files = story().files()
    manifest = json.loads(files["manifest.json"])
    manifest["logs"]["QH"]["root"] = "0f" * 32
    with pytest.raises(Bad, match="manifest"):
        read(files | {"manifest.json": json.dumps(manifest).encode()}, "QH")


def test_a_disclosure_withheld_whole_needs_a_redaction() -> None:
    bench = story()
    for name in list(bench.told[3]["parts"]):
        bench.withhold(3, name)
    with pytest.raises(Bad, match="withheld without a redaction"):
        read(bench.files(), "QH")
