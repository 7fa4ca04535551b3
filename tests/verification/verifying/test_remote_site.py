"""Verification over HTTP (docs/reference/log-format.md), against a local test server."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from verification.verifying.bench import LogBuilder, zipped
from verification.verifying.conftest import finding_codes, run_verifier
from verification.verifying.story import build_sample_log
from verification.verifying.test_successor_logs import AT, successor_log
from verification.verifying.test_tampered import put

from micro_projects.kernel.tlog import tiles
from micro_projects.verification.verifying.reading import server as reading_server

pytestmark = pytest.mark.integration

Answers = dict[str, bytes | tuple[int, str]]
"""By path: a body, or a status and a location."""


def site_responses(bench: LogBuilder) -> Answers:
    """What an application answers about the bench's log."""
    log, size, tree = bench.log, len(bench.entries), bench.tree
    responses: Answers = {
        "/log": json.dumps([{"id": log, "origin": bench.signers[0].name, "size": size}]).encode(),
        f"/log/{log}/key": "".join(f"{s.line}\n" for s in bench.signers).encode(),
        f"/log/{log}/checkpoint": bench.note().encode(),
    }
    for tile in tiles.all_tiles(size):
        responses[f"/log/{log}/{tile.path}"] = tree.tile(tile.level, tile.index, tile.width)
    for start in range(0, size, 256):
        lines = []
        for disclosure in bench.told[start : start + 256]:
            disclosure = json.loads(json.dumps(disclosure))
            for name, part in disclosure["parts"].items():
                if part and "file" in part:
                    part["file"] = f"parts/{name}"
            lines.append(json.dumps(disclosure, ensure_ascii=False))
        responses[f"/disclosures/{log}/batch/{start // 256}.jsonl"] = "\n".join([*lines, ""]).encode()
    for (index, name), body in bench.attached.items():
        responses[f"/disclosures/{log}/{index}/parts/{name}"] = body
    return responses


@pytest.fixture
def serve() -> Iterator[Callable[[Answers], str]]:
    """Serve answers; the address."""
    servers = []

    def start(answers: Answers) -> str:
        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                answer = answers.get(self.path, (404, ""))
                if isinstance(answer, tuple):
                    self.send_response(answer[0])
                    self.send_header("Location", answer[1])
                    self.send_header("Content-Length", "0")
                    self.end_headers()
                    return
                self.send_response(200)
                self.send_header("Content-Length", str(len(answer)))
                self.end_headers()
                try:
                    self.wfile.write(answer)
                except OSError:
                    pass  # whoever asked had enough

            def log_message(self, *_args: object) -> None:
                """Say nothing."""

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        servers.append(server)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        return f"http://127.0.0.1:{server.server_port}"

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()


Serve = Callable[[Answers], str]


def test_all_entries_of_a_site_are_verified_by_url(serve: Serve) -> None:
    bench = build_sample_log()
    address = serve(site_responses(bench))
    for what in (address, f"{address}/", f"{address}/log/QH"):
        status, report = run_verifier(what, "--at-least", f"9:{bench.tree.root(9).hex()}")
        assert (status, report["findings"]) == (3, [])
        assert report["checked"]["leaf"] == len(bench.entries)
    assert finding_codes(report, "cannot") == {
        ("files", "no_file_list"),
        ("content", "part_redacted"),
        ("consistency", "key_unproved"),
    }


def test_url_of_one_log_also_verifies_predecessors_and_successors(serve: Serve) -> None:
    first = build_sample_log(without=frozenset({"redaction"}))
    second, redaction = (
        successor_log(first),
        json.loads(build_sample_log().told[-1]["parts"]["facts"]["text"]),
    )
    second.add("redaction", redaction, "project:FT-LH-2026-001", AT)
    listed = json.dumps([{"id": "QH"}, {"id": "QH-2"}]).encode()
    address = serve(site_responses(first) | site_responses(second) | {"/log": listed})
    for log in ("QH", "QH-2"):
        status, report = run_verifier(f"{address}/log/{log}")
        assert (status, list(report["logs"])) == (3, ["QH", "QH-2"])
    assert run_verifier(f"{address}/log/QH-3")[0] == 2


def test_never_signed_predecessor_log_needs_no_checkpoint(serve: Serve) -> None:
    first = build_sample_log()
    third = successor_log(successor_log(first), "QH-3", signed_size=0, signed_root=None)
    listed = json.dumps([{"id": "QH"}, {"id": "QH-2", "size": 0, "successor": "QH-3"}, {"id": "QH-3"}])
    status, report = run_verifier(
        serve(site_responses(first) | site_responses(third) | {"/log": listed.encode()})
    )
    assert (status, ("consistency", "unsigned_missing") in finding_codes(report, "cannot")) == (3, True)


def test_entries_of_a_log_that_was_never_signed_are_checked_against_the_next(serve: Serve) -> None:
    first, other = build_sample_log(), build_sample_log({("money.pay", 1): put("001", "invoice", "number")})
    listed = json.dumps([{"id": "QH", "size": 0}, {"id": "QH-2"}]).encode()
    second = successor_log(first, leaves=first.tree.levels[0], signed_size=0, signed_root=None)
    for log, status in ((first, 3), (other, 1)):
        given = {path: body for path, body in site_responses(log).items() if path.startswith("/disclosures")}
        ended, report = run_verifier(serve(given | site_responses(second) | {"/log": listed}))
        assert (ended, ("consistency", "unsigned_named") in finding_codes(report, "cannot")) == (status, True)


def test_log_awaiting_first_signature_is_noted_not_failed(serve: Serve) -> None:
    listed = json.dumps([{"id": "QH", "successor": "QH-2"}, {"id": "QH-2", "size": 0, "successor": None}])
    address = serve(site_responses(build_sample_log()) | {"/log": listed.encode()})
    for log in ("QH", "QH-2"):
        status, report = run_verifier(f"{address}/log/{log}")
        assert (status, ("signature", "log_unsigned") in finding_codes(report, "cannot")) == (3, True)


def test_site_omitting_signed_entries_fails(serve: Serve) -> None:
    answers, path = site_responses(build_sample_log()), "/disclosures/QH/batch/0.jsonl"
    lines = answers[path].split(b"\n")
    for kept, index in (([lines[0], b"", *lines[2:]], 1), (lines[:-2], len(lines) - 2)):
        status, report = run_verifier(serve(answers | {path: b"\n".join(kept)}))
        missing = [line["where"] for line in report["findings"] if line["code"] == "missing"]
        assert (status, missing) == (1, [f"/disclosures/QH/{index}.json"])


def test_site_serving_altered_entry_fails(serve: Serve) -> None:
    answers = site_responses(build_sample_log())
    batch = answers["/disclosures/QH/batch/0.jsonl"]
    assert isinstance(batch, bytes)
    answers["/disclosures/QH/batch/0.jsonl"] = batch.replace(b"2026-01-06", b"2026-01-07", 1)
    status, report = run_verifier(serve(answers))
    assert (status, ("leaf", "other_leaf") in finding_codes(report)) == (1, True)
    assert report["findings"][0]["where"] == "/disclosures/QH/1.json"


def test_all_batches_are_fetched_and_missing_batch_fails(serve: Serve) -> None:
    bench = LogBuilder()
    for number in range(300):
        bench.add("session.called", {"n": number}, "cycle:FT-LH-2026", "2026-01-06T09:00:00+08:00")
    answers = site_responses(bench)
    assert run_verifier(serve(answers))[1]["checked"]["leaf"] == 300
    del answers["/disclosures/QH/batch/1.jsonl"]
    status, report = run_verifier(serve(answers))
    assert (status, finding_codes(report)) == (1, {("leaf", "missing")})


def test_site_missing_an_attachment_fails(serve: Serve) -> None:
    answers = site_responses(build_sample_log())
    path = next(path for path in answers if path.endswith("/parts/photo-1"))
    del answers[path]
    status, report = run_verifier(serve(answers))
    assert (status, report["findings"][0]["where"]) == (1, path)


@pytest.mark.parametrize(
    ("ending", "answered"),
    [("0.jsonl", 500), ("0.jsonl", 429), ("photo-1", 503), ("checkpoint", 502), ("/45", 408)],
)
def test_temporarily_unavailable_site_is_unreadable_not_failed(
    serve: Serve, ending: str, answered: int
) -> None:
    answers = site_responses(build_sample_log())
    path = next(path for path in answers if path.endswith(ending))
    address = serve(answers | {path: (answered, "")})
    status, report = run_verifier(address)
    assert status == 2
    assert (report["unreadable"]["where"], report["unreadable"]["code"]) == (address + path, "not_now")


def test_site_answering_403_for_signed_entries_fails(serve: Serve) -> None:
    status, report = run_verifier(
        serve(site_responses(build_sample_log()) | {"/disclosures/QH/batch/0.jsonl": (403, "")})
    )
    assert (status, ("leaf", "status") in finding_codes(report)) == (1, True)


def test_bundle_is_downloaded_and_verified_from_url(serve: Serve, tmp_path: Path) -> None:
    path = zipped(build_sample_log().files(), tmp_path / "b.zip")
    address = serve({"/evidence/FT-LH-2026.zip": path.read_bytes()})
    status, report = run_verifier(f"{address}/evidence/FT-LH-2026.zip")
    assert (status, report["checked"]["files"]) == (3, 97)
    assert run_verifier(f"{address}/evidence/other.zip")[0] == 2


def test_cross_site_looping_and_file_redirects_are_refused(serve: Serve) -> None:
    other = serve(site_responses(build_sample_log()))
    answers = site_responses(build_sample_log())
    answers["/log"] = (302, f"{other}/log")
    status, report = run_verifier(serve(answers))
    assert (status, report["unreadable"]["code"]) == (2, "redirected")
    answers["/log"] = (302, "/log")  # round and round
    assert run_verifier(serve(answers))[1]["unreadable"]["code"] == "redirected"
    answers["/log"] = (302, "file:///etc/passwd")
    assert run_verifier(serve(answers))[1]["unreadable"]["code"] == "redirected"


def test_same_site_redirect_is_followed(serve: Serve) -> None:
    answers = site_responses(build_sample_log())
    answers["/moved"] = answers["/log"]
    answers["/log"] = (301, "/moved")
    assert run_verifier(serve(answers))[0] == 3


@pytest.mark.parametrize("listing", [b"", b"{}", b"[]", b'[{"id":"../x"}]', b'[{"id":1}]', b"[" * 10**6])
def test_malformed_log_list_is_unreadable(serve: Serve, listing: bytes) -> None:
    assert run_verifier(serve({"/log": listing}))[0] == 2


def test_oversized_responses_are_cut_off(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    answers = site_responses(build_sample_log())
    answers["/log/QH/tile/0/000.p/45"] = bytes(50_000_000)
    status, report = run_verifier(serve(answers))
    assert (status, ("root", "file_too_large") in finding_codes(report)) == (1, True)
    monkeypatch.setattr(reading_server, "MOST_FETCHED", 10_000)
    status, report = run_verifier(serve(site_responses(build_sample_log())))
    assert (status, report["unreadable"]["code"]) == (2, "too_large")


def test_unreachable_or_malformed_url_is_unreadable() -> None:
    for what in ("http://127.0.0.1:9", "http://", "http://[::1", "http://user:pass@127.0.0.1:9/"):
        status, report = run_verifier(what)
        assert (status, report["unreadable"]["code"] in ("no_answer", "cannot_open")) == (2, True)
