"""Witness a log by polling: fetch its checkpoint and proof, cosign it and submit the cosignature."""

from __future__ import annotations

import json
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any
from urllib.parse import urljoin, urlsplit

import httpx

from micro_projects.kernel.tlog import merkle, note
from micro_projects.verification.verifying import handovers
from micro_projects.verification.verifying.reading import bounded_http
from micro_projects.verification.witnessing.cosigning import NotSigned, accept, verify_note
from micro_projects.verification.witnessing.state_store import LogState, WitnessState

MOST_BYTES = 1 << 20
MOST_NODES = 128
LONGEST = 60.0
"""The maximum seconds per response, so that a slow log cannot stall the witness."""


@dataclass(slots=True)
class WitnessResult:
    log: str
    size: int
    line: str
    """The cosignature line, including its newline."""
    trusted: list[str] = field(default_factory=list)
    """The fingerprints of keys trusted on first use; empty if the log was already known."""


class Fetcher:
    """An HTTP client for one host, with size and time limits and no redirects."""

    def __init__(self, address: str, client: httpx.Client | None = None) -> None:
        self.address = address.rstrip("/")
        self.client = client or httpx.Client(timeout=20, follow_redirects=False)

    def get(self, path: str) -> bytes:
        return self._read("GET", path, None)

    def post(self, path: str, body: bytes) -> bytes:
        return self._read("POST", path, body)

    def _read(self, method: str, path: str, body: bytes | None) -> bytes:
        url = urljoin(self.address + "/", path)
        try:
            response = bounded_http.send_request(
                self.client,
                method,
                url,
                most=MOST_BYTES,
                seconds=LONGEST,
                accept="application/json, text/plain",
                content=body,
            )
        except bounded_http.ResponseTooLarge:
            raise NotSigned("unreadable", f"{url}: more than {MOST_BYTES} bytes") from None
        except bounded_http.ResponseTooSlow:
            raise NotSigned("unreachable", f"{url}: more than {LONGEST:.0f} seconds") from None
        except httpx.HTTPError as error:
            raise NotSigned("unreachable", f"{url}: {type(error).__name__}") from None
        if response.status not in bounded_http.GOOD:
            raise NotSigned("unreachable", f"{url}: {response.status}")
        return response.body


def split_log_url(address: str) -> tuple[str, str]:
    """Return (base URL, log code); without `/log/<code>`, the code is empty, for the current log."""
    parts = urlsplit(address)
    base = f"{parts.scheme}://{parts.netloc}"
    path = [part for part in parts.path.split("/") if part]
    if len(path) >= 2 and path[0] == "log":
        return base, path[1]
    return base, ""


def witness_log(
    memory: WitnessState,
    address: str,
    seconds: Callable[[], int],
    *,
    key: str = "",
    client: httpx.Client | None = None,
) -> WitnessResult:
    """Fetch the checkpoint of the log at `address`, check it against the last one, save it and cosign it.

    `key` is the key line to trust on first use; without it the log's own keys are trusted once. The cosignature is
    returned, not submitted (see `submit_cosignature`). Raises `NotSigned` on any failure.
    """
    base, code = split_log_url(address)
    fetcher = Fetcher(base, client)
    code = code or _fetch_current_log(fetcher)
    raw = _decode_text(fetcher.get(f"/log/{code}/checkpoint"))
    origin = raw.split("\n", 1)[0]
    with memory.alone():
        log = memory.log(origin)
        is_new = log is None
        keys = log.keys if log else _load_log_keys(fetcher, code, key)
        has_unknown_signers = _has_unknown_signers(raw, keys)
        rotations = _fetch_key_rotations(fetcher, code) if has_unknown_signers and (log or key) else []
        candidate_keys = [*keys, *handovers.follow(keys, rotations, log.since if log else 0)]
        head, _text_signed, signed_note = verify_note(
            raw, LogState(origin, candidate_keys, None, memory.folder)
        )
        if not origin.endswith(f"/log/{code}") or not memory.stays(f"{base}/log/{code}", origin):
            # under a new origin, a second history would look like a new log
            raise NotSigned("origin", origin)
        # Trust only the listed keys that signed, since anyone can list extra ones.
        log = log or memory.begin(
            [verifier for verifier in keys if key or verifier in signed_note.keys], origin
        )
        proof = _fetch_consistency_proof(fetcher, code, log, head.size)
        line = accept(memory, replace(log, keys=candidate_keys), raw, proof, seconds())
        memory.learn(log, signed_note, candidate_keys, rotations)
        memory.retire(log, signed_note)
        if not log.since and not has_unknown_signers:
            memory.knows_keys(log, head.size)
    fingerprints = [note.fingerprint(verifier.public) for verifier in log.keys] if is_new else []
    return WitnessResult(code, head.size, line, fingerprints)


def submit_cosignature(seen: WitnessResult, address: str, client: httpx.Client | None = None) -> None:
    """Submit the cosignature to the log. Raises `NotSigned("not_taken")` if the log does not accept it."""
    base, _code = split_log_url(address)
    try:
        path = f"/log/{seen.log}/cosignatures?size={seen.size}"
        Fetcher(base, client).post(path, seen.line.encode())
    except NotSigned as refused:
        raise NotSigned("not_taken", refused.detail) from None


def _fetch_current_log(fetcher: Fetcher) -> str:
    """Fetch the code of the server's current log. Raises `NotSigned` unless there is exactly one."""
    response = _parse_json(fetcher.get("/log"))
    logs = response if isinstance(response, list) else []
    current = [log.get("id") for log in logs if isinstance(log, dict) and log.get("current")]
    if len(current) != 1 or not isinstance(current[0], str):
        raise NotSigned("no_log", fetcher.address)
    return current[0]


def _load_log_keys(fetcher: Fetcher, code: str, key_line: str) -> list[note.Verifier]:
    lines = [key_line] if key_line else _decode_text(fetcher.get(f"/log/{code}/key")).splitlines()
    try:
        return [note.parse_key(line) for line in lines]
    except note.BadNote as error:
        raise NotSigned("unreadable", str(error)) from None


def _has_unknown_signers(raw: str, keys: list[note.Verifier]) -> bool:
    """A signature in the log's name from a key that is not in `keys` suggests a key rotation."""
    with suppress(note.BadNote):
        signer_hashes = {
            signer.key_hash for signer in note.split(raw)[1] if raw.startswith(f"{signer.name}\n")
        }
        return bool(signer_hashes - {signer.key_hash for signer in keys})
    return False


def _fetch_key_rotations(fetcher: Fetcher, code: str) -> list[Any]:
    """Fetch the log's key rotation proofs; return an empty list on failure, so that no new key is trusted."""
    with suppress(NotSigned):
        return handovers.parse_handovers(fetcher.get(f"/log/{code}/handovers"))
    return []


def _fetch_consistency_proof(fetcher: Fetcher, code: str, log: LogState, size: int) -> list[bytes]:
    """Fetch the consistency proof from the last checkpoint seen to `size`; empty if none is needed."""
    if log.last is None or not 0 < log.last.size < size:
        return []
    response = _parse_json(fetcher.get(f"/log/{code}/proof/consistency?from={log.last.size}&to={size}"))
    nodes = response.get("proof") if isinstance(response, dict) else None
    if not isinstance(nodes, list) or len(nodes) > MOST_NODES:
        raise NotSigned("unreadable", "proof")
    try:
        proof = [bytes.fromhex(node) for node in nodes]
    except TypeError, ValueError:
        raise NotSigned("unreadable", "proof") from None
    if any(len(node) != merkle.HASH_BYTES for node in proof):
        raise NotSigned("unreadable", "proof")
    return proof


def _decode_text(data: bytes) -> str:
    try:
        return data.decode()
    except UnicodeDecodeError:
        raise NotSigned("unreadable", "UTF-8") from None


def _parse_json(data: bytes) -> Any:
    try:
        return json.loads(data)
    except ValueError, RecursionError:
        raise NotSigned("unreadable", "JSON") from None
