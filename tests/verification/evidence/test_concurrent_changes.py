"""A completed bundle verifies, whatever changed while it was being generated."""

from __future__ import annotations

import io
import zipfile
from pathlib import Path

import pytest
from disclosure.redactions.test_redaction import Story as Withholding
from verification.verifying.conftest import run_verifier

from builders.proposals import Story
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.kernel.refusal import Refused

pytestmark = [pytest.mark.founded, pytest.mark.each_database]
ADDRESS = "/evidence/FT-LH/2026.zip"


def test_entries_disclosed_during_download_are_not_in_bundle(inside, clock, founded, client) -> None:
    Story(inside, clock, founded).begin()
    sign_due(inside)
    before = client.get(ADDRESS).data
    begun = client.get(ADDRESS, headers={"Accept-Language": "en"})
    Withholding(inside, founded, clock)
    sign_due(inside)
    assert begun.data == before


def test_redaction_during_download_aborts_bundle(inside, clock, founded, client, tmp_path: Path) -> None:
    Story(inside, clock, founded).begin()
    named = Withholding(inside, founded, clock)
    code = named.ask()
    sign_due(inside)
    begun = client.get(ADDRESS)
    named.confirm(code)
    sent: list[bytes] = []
    with pytest.raises(Refused) as refused:
        sent.extend(begun.response)
    assert refused.value.refusal.code == "withheld_meanwhile"
    assert not zipfile.is_zipfile(io.BytesIO(b"".join(sent)))
    sign_due(inside)
    (tmp_path / "b.zip").write_bytes(client.get(ADDRESS).data)
    assert run_verifier(tmp_path / "b.zip")[1]["findings"] == []
