"""Real votes from Pabulib, which the repository does not hold. docs/development/testing.md says how to get them."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from support.code import ROOT

FOLDER = Path(os.environ.get("PUBLISHED_ROUNDS") or ROOT.parent / "shared" / "data" / "pabulib")
PUBLISHED = sorted(FOLDER.glob("*.pb"))
needs_published_rounds = pytest.mark.skipif(
    not PUBLISHED, reason="the published voting rounds are missing: see docs/development/testing.md"
)
