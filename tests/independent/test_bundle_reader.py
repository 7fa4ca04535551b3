"""The independent reader rejects each forged bundle, even with a recomputed manifest."""

import json

import pytest
from independent.bundle_reader import read
from independent.reader import VerificationError
from verification.verifying.bench import with_manifest
from verification.verifying.story import build_sample_log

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
def test_forged_bundle_is_rejected_even_with_rebuilt_manifest(
    path: str, old: str, new: str, why: str
) -> None:
    files = build_sample_log().files()
    read(files, "QH")
    text = files[path].decode()
    assert old in text
    forged = files | {path: text.replace(old, new, 1).encode()}
    with pytest.raises(VerificationError, match="manifest"):
        read(forged, "QH")
    with pytest.raises(VerificationError, match=why):
        read(with_manifest(forged), "QH")


def test_manifest_with_wrong_log_root_is_rejected() -> None:
    files = build_sample_log().files()
    manifest = json.loads(files["manifest.json"])
    manifest["logs"]["QH"]["root"] = "0f" * 32
    with pytest.raises(VerificationError, match="manifest"):
        read(files | {"manifest.json": json.dumps(manifest).encode()}, "QH")


def test_fully_withheld_disclosure_without_redaction_is_rejected() -> None:
    bench = build_sample_log()
    for name in list(bench.told[3]["parts"]):
        bench.withhold(3, name)
    with pytest.raises(VerificationError, match="withheld without a redaction"):
        read(bench.files(), "QH")
