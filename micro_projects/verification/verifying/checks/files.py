"""The `files` check: a bundle must contain exactly the files in its manifest, with matching hashes."""

from __future__ import annotations

import json
from collections.abc import Generator, Iterator
from hashlib import sha256
from typing import Any

from micro_projects.kernel import canonical
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import VerificationRun
from micro_projects.verification.verifying.limits import MOST_MANIFEST
from micro_projects.verification.verifying.progress import Progress
from micro_projects.verification.verifying.reading.files import Files
from micro_projects.verification.verifying.report import (
    BrokenFile,
    Checked,
    ReportLine,
    Unreadable,
    fault,
    report_unchecked,
)

MANIFEST = "manifest.json"
_KEYS = {"files", "logs", "of", "v"}
_FOLLOWS_KEYS = "micro_projects/verification/verifying/handovers.py"
"""Every release whose verifier includes this module also includes rotation proofs in its bundles."""


def files(case: VerificationRun, progress: Progress) -> Iterator[ReportLine]:
    """Compare each bundle file with the manifest, and store the manifest on `case` for later checks."""
    bundle_files = case.record.files
    if bundle_files is None:
        yield report_unchecked(case.record.name, "no_file_list")
        return
    hashes = yield from _load_manifest(case, bundle_files)
    for path in progress.over("files", sorted(bundle_files.sizes)):
        if path == MANIFEST:
            continue
        if path not in hashes:
            yield fault(path, "file_more")
            continue
        try:
            digest = sha256(bundle_files.read(path)).hexdigest()
        except BrokenFile as broken:
            yield broken.fault
            continue
        if digest != hashes[path]:
            yield fault(path, "file_hash")
        yield Checked(1)
    for path in sorted(hashes.keys() - bundle_files.sizes.keys()):
        yield fault(path, "missing")


def _load_manifest(case: VerificationRun, bundle_files: Files) -> Generator[ReportLine, None, dict[str, Any]]:
    """Validate and store the bundle manifest; return its hashes by path. Raises `Unreadable` if it is unusable."""
    try:
        raw = bundle_files.read(MANIFEST, MOST_MANIFEST)
        manifest = strict_json.mapping(strict_json.load(raw))
        hashes = strict_json.mapping(manifest, "files")
        strict_json.mapping(manifest, "logs")
        strict_json.text(manifest, "of")
        version = strict_json.number(manifest, "v")
    except BrokenFile as broken:
        raise Unreadable(MANIFEST, broken.fault.code, **broken.fault.facts) from None
    except strict_json.Malformed as error:
        raise Unreadable(MANIFEST, "malformed", key=error.key) from None
    if version != 1:
        raise Unreadable(MANIFEST, "version", version=version)
    if manifest.keys() != _KEYS or not _is_canonical(raw):
        yield fault(MANIFEST, "not_canonical")
    for path, digest in hashes.items():
        if not isinstance(digest, str):
            yield fault(path, "malformed", key="files")
    case.manifest = manifest
    return hashes


def _is_canonical(raw: bytes) -> bool:
    try:
        canonical.load(raw)
    except canonical.NotCanonical:
        return False
    return True


def check_proofs_present(case: VerificationRun) -> Iterator[ReportLine]:
    """Report missing inclusion and key rotation proofs, since anyone can rewrite the manifest."""
    bundle_files = case.record.files
    if bundle_files is None:
        return
    present_paths = bundle_files.sizes.keys() | case.doubted
    for log in case.logs.values():
        signed_indexes = [index for index in log.subjects if log.head and index < log.head.size]
        proofs = (case.record.where(log.id, f"proofs/{index}.json") for index in signed_indexes)
        yield from (fault(path, "missing") for path in proofs if path not in present_paths)
        path = case.record.where(log.id, "handovers.json")
        if path not in present_paths and any(
            log.subjects[index][0] == "log.key_added" for index in signed_indexes
        ):
            yield (
                fault(path, "missing")
                if f"verifier/{_FOLLOWS_KEYS}" in present_paths
                else report_unchecked(path, "left_out")
            )


def check_manifest_against_logs(case: VerificationRun) -> Iterator[ReportLine]:
    """Report log sizes, roots or a scope in the manifest that the logs contradict."""
    if case.manifest is None:
        return
    manifest_logs: dict[str, Any] = case.manifest["logs"]
    for log in case.logs.values():
        stated = manifest_logs.get(log.id)
        expected = {"size": log.head.size, "root": log.head.root.hex()} if log.head else None
        if stated != expected:
            yield fault(MANIFEST, "manifest_log", log=log.id)
    for name in sorted(manifest_logs.keys() - case.logs.keys()):
        yield fault(MANIFEST, "manifest_log", log=name)
    scope = case.manifest["of"]
    code = scope.replace("/", "-")
    subject_codes = (
        subject.partition(":")[2] for log in case.logs.values() for _, subject in log.subjects.values()
    )
    if any(subject_code == code or subject_code.startswith(f"{code}-") for subject_code in subject_codes):
        return
    cycle = code.rpartition("-")[0]
    notices = [entry for entry in case.of("notice.") if entry.subject.startswith(f"cycle:{cycle}-")]
    if "/" in scope or not notices or _has_project_entries(case):
        yield fault(MANIFEST, "manifest_of", of=scope)
    elif not any(json.dumps(code) in json.dumps(entry.facts) for entry in notices):
        has_list_notice = any(
            entry.kind == "notice.D1" and entry.code == f"{cycle}-D1" and entry.facts for entry in notices
        )
        yield (fault if has_list_notice else report_unchecked)(
            MANIFEST, "manifest_of", of=scope
        )  # D1 lists every proposal


def _has_project_entries(case: VerificationRun) -> bool:
    """Return whether the bundle has entries about a proposal or project, other than money and redactions."""
    return any(
        subject.startswith(("proposal:", "project:")) and not kind.startswith(("money.", "redaction"))
        for log in case.logs.values()
        for kind, subject in log.subjects.values()
    )
