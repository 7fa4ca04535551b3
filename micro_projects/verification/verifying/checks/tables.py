"""The `readable` check of a bundle's open data: regenerate each file from the log and compare.

A bundle from another release may have different columns; those in common must match.
"""

from __future__ import annotations

import csv
import io
import json
import re
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from contextlib import suppress
from dataclasses import replace
from html import unescape
from typing import Any

from micro_projects.disclosure.facts.redactable_parts import whole_facts
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.open_data import file_generators
from micro_projects.disclosure.open_data.tables.csv_escaping import restored
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.input_types import ATTACHED, DatasetScope, Disclosure
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.kernel.batch import split_slug
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.report import (
    BrokenFile,
    Checked,
    Fault,
    ReportLine,
    fault,
    report_unchecked,
)
from micro_projects.verification.verifying.scope import is_other_batch

FOLDER = "data/"
PROGRAMS = ("check.html", "verifier/")
_KNOWN_FOLDERS = (FOLDER, "logs/", "verifier/")
DESCRIBED = ("dictionary.csv", "dictionary.json")
"""Files that describe a release's columns rather than the log."""
_NOTICE = re.compile(rf"(-.+?)-(?:{'|'.join(KINDS)})(?:\.[0-9]+)?$")
"""The suffix that a notice adds to its owner's code.

It is never the second segment, as a community may be `FT-C1`.
"""
_FRACTION = re.compile(rb'("datePublished": "[0-9T:-]{19})\.[0-9]{6}')
"""Earlier releases dated documents to the microsecond, while the log has whole seconds."""
_MALFORMED_ERRORS = (ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError)
"""The exceptions that malformed facts can cause."""


def tables(case: VerificationRun) -> Iterator[ReportLine]:
    """Regenerate and compare a bundle's data files, reporting as unchecked any that cannot be regenerated."""
    bundle_files = case.record.files
    if bundle_files is None:
        return
    for path in PROGRAMS:
        if any(file_path.startswith(path) for file_path in bundle_files.sizes):
            yield report_unchecked(path, "program_unproved")
    for path in bundle_files.sizes:
        if not path.startswith(_KNOWN_FOLDERS) and path not in (*PROGRAMS, "index.html", "manifest.json"):
            yield report_unchecked(path, "table_not_made")
    paths = [path for path in bundle_files.sizes if path.startswith(FOLDER) and path not in case.doubted]
    if any(where.startswith("logs/") for where in case.doubted):
        yield from (report_unchecked(path, "readable_rests") for path in paths)
        return
    data_files: dict[str, bytes] = {}
    for path in paths:
        try:
            data_files[path.removeprefix(FOLDER)] = _FRACTION.sub(rb"\1", bundle_files.read(path))
        except BrokenFile as broken:
            yield broken.fault
    version, *older_versions = _list_possible_versions(case, bundle_files.sizes.keys(), data_files)
    data = _build_dataset(case, data_files, version)
    if any(
        path.startswith("verifier/") for path in bundle_files.sizes
    ):  # the bundle was made by the application
        present_paths = bundle_files.sizes.keys() | case.doubted
        yield from (report_unchecked(path, "left_out") for path in _list_missing_files(data, present_paths))
    older_datasets = [replace(data, version=older) for older in older_versions] if data else []
    for name, body in sorted(data_files.items()):
        line = _compare_file(FOLDER + name, body, _regenerate_file(data, name))
        if isinstance(line, Fault) and any(_matches_dataset(older, name, body) for older in older_datasets):
            line = report_unchecked(FOLDER + name, "table_earlier")
        yield line


def _list_missing_files(data: Dataset | None, present_paths: AbstractSet[str]) -> list[str]:
    """Return the files that a complete bundle has and this one lacks.

    Compare with a complete bundle. A proposal that never became a project has no data files.
    """
    paths = [path for path in ("check.html", "index.html") if path not in present_paths]
    with suppress(*_MALFORMED_ERRORS):
        if data and (not data.only or data.only in data.lives):
            absent = (name for name in file_generators.names(data) if FOLDER + name not in present_paths)
            paths += [FOLDER + name for name in absent if _regenerate_file(data, name) is not None]
    return paths


def _list_possible_versions(
    case: VerificationRun, paths: AbstractSet[str], data_files: Mapping[str, bytes]
) -> list[Version]:
    """Return the format versions that can have written the bundle, newest first, judging by the shape of its files.

    A bundle with papers is never held to a version without them, which would leave their columns unchecked.
    """
    newest_first = sorted(Version, reverse=True)
    if f"{FOLDER}papers.csv" in paths or any(case.of("project.paper")):
        return [version for version in newest_first if version >= Version.V2_0]
    has_method = any(b"\r\nMETHOD:" in body for name, body in data_files.items() if name.endswith(".ics"))
    return [version for version in newest_first if version < (Version.V1_3 if has_method else Version.V2_0)]


def _matches_dataset(data: Dataset, name: str, body: bytes) -> bool:
    regenerated = _regenerate_file(data, name)
    return regenerated is not None and not isinstance(_compare_file(FOLDER + name, body, regenerated), Fault)


def _regenerate_file(data: Dataset | None, name: str) -> bytes | None:
    try:
        return file_generators.make(data, name) if data is not None else None
    except _MALFORMED_ERRORS:
        return None


def _build_dataset(
    case: VerificationRun, data_files: Mapping[str, bytes], version: Version
) -> Dataset | None:
    """Build the open data `Dataset` from the bundle's verified entries; None if they are absent or malformed."""
    scope = case.manifest["of"] if case.manifest else ""
    try:
        disclosures = [
            _to_disclosure(entry, parts)
            for log in case.logs.values()
            for entry, parts in log.told
            if entry.subject and not is_other_batch(scope, entry.kind, entry.subject)
        ]
        titles = _collect_titles(data_files)
        disclosures = [
            _attach_title(disclosure, titles.get(disclosure.about, "")) for disclosure in disclosures
        ]
        return (
            Dataset(
                _infer_publisher(scope, data_files),
                disclosures,
                "" if "/" in scope else scope,
                version=version,
            )
            if disclosures
            else None
        )
    except _MALFORMED_ERRORS:
        return None


def _to_disclosure(entry: Entry, parts: Mapping[str, bytes]) -> Disclosure:
    kind, _, code = entry.subject.partition(":")
    return Disclosure(
        entry.log,
        entry.index,
        entry.issued_at,
        entry.kind,
        kind,
        _NOTICE.sub(r"\1", code),
        parts["text"].decode() if "text" in parts else "",
        whole_facts(parts),
        {},
        entry.supersedes,
        {name: parts[name] for name in ATTACHED if name in parts},
    )


def _collect_titles(data_files: Mapping[str, bytes]) -> dict[str, str]:
    titles: dict[str, str] = {}
    for name in ("projects.csv", "proposals.csv"):
        for row in _parse_csv_rows(data_files.get(name, b"")):
            titles[str(row.get("code"))] = str(row.get("title") or "")
    return titles


def _attach_title(disclosure: Disclosure, title: str) -> Disclosure:
    """Attach `title` only if the entry's signed summary contains it."""
    return replace(disclosure, named={"title": title}) if title and title in disclosure.text else disclosure


def _infer_publisher(scope: str, data_files: Mapping[str, bytes]) -> DatasetScope:
    """Return the community, year, office and base URL needed to regenerate the open data of the evidence bundle for
    `scope`.

    Area names, the base URL and identifier prefixes are not in the log, so they are read from `data_files`.
    """
    all_text = b"\n".join(
        data_files[name] for name in sorted(data_files) if name.endswith((".json", ".atom", ".ics"))
    ).decode()

    def extract_value(pattern: str) -> str:
        """Return the JSON-unescaped first group of `pattern` in the data files, or an empty string."""
        match = re.search(pattern, all_text)
        return json.loads(f'"{match[1]}"') if match else ""

    place, _, year = scope.partition("/")
    if not year:
        *parts, year, _number = scope.split("-")
        place = "-".join(parts)
    budget_year, batch = split_slug(year)
    return DatasetScope(
        place,
        unescape(
            extract_value(r"<title>([^<\n]*)公示</title>") or extract_value(r"X-WR-CALNAME:([^\r\n]*)公示期")
        ),
        "",
        extract_value(r'"id": "CN-PLACE-([^"]*)"'),
        extract_value(r'"publisher": \{"name": "([^"]*)"'),
        budget_year,
        extract_value(r'"dictionary": "([^"]*)/open-data/dictionary.json"'),
        batch,
        extract_value(r'"ocid": "(ocds-[a-z0-9]+)-'),
        extract_value(r'"(?:id|projectID)": "(oc4ids-[a-z0-9]+)-'),
    )


def _compare_file(path: str, bundled: bytes, regenerated: bytes | None) -> ReportLine:
    if regenerated is None:
        return report_unchecked(path, "table_not_made")
    if bundled == regenerated:
        return Checked(1)
    try:
        actual = _parse_data_file(path, bundled)
        recomputed = _parse_data_file(path, regenerated)
    except _MALFORMED_ERRORS:
        return fault(path, "malformed", key=path.rpartition(".")[2])
    difference = next(_iter_differences(actual, recomputed, ""), None)
    if difference is not None and not path.endswith(DESCRIBED):
        location, stated, expected = difference
        return fault(path, "table_other", place=location, said=stated, right=expected)
    return report_unchecked(path, "table_shape", what=_describe_column_mismatch(actual, recomputed))


def _parse_data_file(path: str, body: bytes) -> Any:
    """Parse a data file for comparison: CSV as dicts, JSON as a value, anything else as lines."""
    if path.endswith(".csv"):
        return _parse_csv_rows(body)
    if path.endswith(".json"):
        return json.loads(body)
    return body.decode().splitlines()


def _parse_csv_rows(body: bytes) -> list[dict[str, Any]]:
    """Parse CSV into dicts with cell escaping removed, since releases differ in what they escape."""
    reader = csv.DictReader(io.StringIO(body.decode("utf-8-sig"), newline=""))
    return [
        {name: restored(cell) if isinstance(cell, str) else cell for name, cell in row.items()}
        for row in reader
    ]


def _iter_differences(stated: Any, expected: Any, path: str) -> Iterator[tuple[str, str, str]]:
    """Yield (path, stated, expected) for each difference between two JSON values, ignoring keys only one has."""
    if isinstance(stated, dict) and isinstance(expected, dict):
        for key in stated.keys() & expected.keys():
            if key == "roles" and set(stated[key]) <= set(expected[key]):
                continue  # older releases did not repeat a party's earlier roles
            yield from _iter_differences(stated[key], expected[key], f"{path} {key}".strip())
    elif isinstance(stated, list) and isinstance(expected, list):
        if len(stated) != len(expected):
            yield path or "rows", str(len(stated)), str(len(expected))
        for number, (stated_item, expected_item) in enumerate(zip(stated, expected, strict=False), 1):
            yield from _iter_differences(stated_item, expected_item, f"{path} {number}".strip())
    elif stated != expected:
        yield path, str(stated), str(expected)


def _describe_column_mismatch(bundled: Any, regenerated: Any) -> str:
    first_rows = [
        table[0] if isinstance(table, list) and table else table for table in (bundled, regenerated)
    ]
    keys = [set(first_row) if isinstance(first_row, dict) else set() for first_row in first_rows]
    return ", ".join(sorted(map(str, keys[0] ^ keys[1])))[:200] or "—"
