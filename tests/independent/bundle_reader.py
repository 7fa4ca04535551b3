"""An independent evidence bundle reader, written only from docs/reference/evidence-bundle.md.

It takes files as path → bytes and checks that the readable ones agree with the signed log.
"""

import base64
import csv
import html
import io
import json
import re

from independent.reader import (
    VerificationError,
    parse_canonical_entry,
    parse_key,
    sha,
    signed_text,
    tree_hash,
)

ROW = re.compile(r"<(li|tr)\b.*?</\1>", re.DOTALL)
PROSE_KEY = re.compile(
    "title|name|text|reason|topic|said|why|note|lesson|question|venue|terms|location|.*facts"
)
LINK = re.compile(r"logs/([^/\"]+)/disclosures/(\d+)\.json")


def read_disclosures(files: dict[str, bytes], log: str) -> dict[int, tuple[dict, dict]]:
    """Entry and readable parts of each disclosure of a log, checked up to the signed root."""
    base = f"logs/{log}/"
    keys = [parse_key(line) for line in files[f"{base}key"].decode().splitlines()]
    size = int(signed_text(files[f"{base}checkpoint"], keys).splitlines()[1])
    leaves = b"".join(
        files[path] for path in sorted(files) if re.match(rf"{base}tile/0/\d+", path)
    )  # fewer than 256,000 entries: one folder, in order
    hashes = [leaves[at : at + 32] for at in range(0, 32 * size, 32)]
    root = signed_text(files[f"{base}checkpoint"], keys).splitlines()[2]
    if tree_hash(hashes) != base64.b64decode(root):
        raise VerificationError("root")
    by_index, copies = {}, {}
    for path, body in files.items():
        if path.startswith(f"{base}disclosures/"):
            disclosure = json.loads(body)
            entry = parse_canonical_entry(disclosure["entry"].encode())
            if sha(b"\x00" + disclosure["entry"].encode()) != hashes[disclosure["index"]]:
                raise VerificationError("leaf")
            by_index[disclosure["index"]] = entry, _read_parts(files, base, disclosure, entry, copies)
    _check_copies(log, by_index, copies)
    _check_redactions(log, by_index)
    return by_index


def _read_parts(
    files: dict[str, bytes], base: str, disclosure: dict, entry: dict, copies: dict
) -> dict[str, bytes | None]:
    """Every part that the manifest lists; None: withheld. The hashes of masked copies are added to `copies`."""
    if f"sha256:{sha(disclosure['manifest'].encode()).hex()}" != entry["content"]:
        raise VerificationError("content")
    parts: dict[str, bytes | None] = {}
    for line in json.loads(disclosure["manifest"])["parts"]:
        copy = disclosure.get("masked", {}).get(line["name"])
        part = copy or disclosure["parts"].get(line["name"])
        if part is None:
            parts[line["name"]] = None
            continue
        body = part["text"].encode() if "text" in part else files[base + part["file"]]
        salt = bytes.fromhex(part["salt"])
        if copy:
            copies[disclosure["index"], line["name"]] = sha(salt + body).hex()
        elif sha(salt + body).hex() != line["hash"]:
            raise VerificationError("part")
        if "figures" in line:
            salt = bytes.fromhex(copy["figures_salt"]) if copy else sha(b"figures" + salt)
            figures = json.dumps(
                _without_prose("", json.loads(body)),
                ensure_ascii=False,
                sort_keys=True,
                separators=(",", ":"),
            )
            if sha(salt + figures.encode()).hex() != line["figures"]:
                raise VerificationError("figures")
        parts[line["name"]] = body
    return parts


def _without_prose(key: str, value):
    if isinstance(value, dict):
        return {name: _without_prose(name, item) for name, item in value.items()}
    if isinstance(value, list):
        return [_without_prose(key, item) for item in value]
    return "" if isinstance(value, str) and (PROSE_KEY.fullmatch(key) or not value.isascii()) else value


def _check_copies(log: str, by_index: dict[int, tuple[dict, dict]], copies: dict) -> None:
    """A masked copy has the hash that the newest `mask.copies` entry about its part gives."""
    signed = {
        (line["index"], line["masked_part"]): line["copy_hash"]
        for _, (entry, parts) in sorted(by_index.items())
        if entry["kind"] == "mask.copies"
        for line in json.loads(parts["facts"])["masked_copies"]
        if line["log"] == log
    }
    if not copies.items() <= signed.items():
        raise VerificationError("copy")


def _check_redactions(log: str, by_index: dict[int, tuple[dict, dict]]) -> None:
    """A part may lack only where a redaction names it."""
    facts = [json.loads(p["facts"]) for e, p in by_index.values() if e["kind"] == "redaction" and p["facts"]]
    redacted = {
        (redaction["log"], redaction["index"], part) for redaction in facts for part in redaction["parts"]
    }
    for index, (_, parts) in by_index.items():
        if any(body is None and (log, index, name) not in redacted for name, body in parts.items()):
            raise VerificationError("withheld without a redaction")


def read(files: dict[str, bytes], log: str) -> None:
    """The whole bundle: the log, then the page and the ledger that people read."""
    _check_manifest(files, log)
    found = read_disclosures(files, log)
    _check_index_page(files["index.html"].decode(), found)
    _check_ledger(files["data/ledger.csv"].decode("utf-8-sig"), found)


def _check_manifest(files: dict[str, bytes], log: str) -> None:
    """It lists each file with its hash, and the root that the log signed."""
    manifest = json.loads(files["manifest.json"])
    if manifest["files"] != {
        path: sha(body).hex() for path, body in files.items() if path != "manifest.json"
    }:
        raise VerificationError("manifest")
    _, size, root = files[f"logs/{log}/checkpoint"].decode().splitlines()[:3]
    if manifest["logs"][log] != {"root": base64.b64decode(root).hex(), "size": int(size)}:
        raise VerificationError("manifest")


def _check_index_page(page: str, by_index: dict[int, tuple[dict, dict]]) -> None:
    """Each disclosure has a row with its sentence; an amount stands only where the disclosure has it."""
    shown = set()
    for row in ROW.finditer(page):
        linked = [int(index) for _, index in LINK.findall(row[0])]
        row_text = html.unescape(re.sub(r"<[^>]*>", "", row[0]))
        disclosed_text = b" ".join(
            body or b"" for index in linked for body in by_index[index][1].values()
        ).decode(errors="replace")
        for yuan, fen in re.findall(r"¥([\d,]+)\.(\d\d)", row_text):
            if f"¥{yuan}.{fen}" not in disclosed_text and not re.search(
                rf"\b{int(yuan.replace(',', '') + fen)}\b", disclosed_text
            ):
                raise VerificationError("amount")
        if (
            row[1] == "li"
            and linked
            and (text := by_index[linked[0]][1]["text"])
            and text.decode() not in row_text
        ):
            raise VerificationError("sentence")
        shown |= set(linked)
    if shown != set(by_index) or "¥" in ROW.sub("", page):
        raise VerificationError("rows")


def _check_ledger(table: str, by_index: dict[int, tuple[dict, dict]]) -> None:
    """One row for each posting, as the act that made it disclosed it."""
    postings = {}
    for index, (entry, parts) in sorted(by_index.items()):
        if entry["kind"].startswith("money.") and entry["kind"] != "money.month" and parts["facts"]:
            for posting in json.loads(parts["facts"]).get("postings", ()):
                postings.setdefault(
                    posting["number"], (posting["from"], posting["to"], posting["fen"], index)
                )
    rows = {
        int(row["number"]): (
            row["from_account"],
            row["to_account"],
            int(row["amount_cny"].replace(".", "")),
            int(row["disclosure"].rpartition("-")[2]),
        )
        for row in csv.DictReader(io.StringIO(table))
    }
    if rows != postings:
        raise VerificationError("ledger")
