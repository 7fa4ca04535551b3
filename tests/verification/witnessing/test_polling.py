"""A witness polls a real server, delivers its cosignature and detects inconsistent checkpoints."""

from __future__ import annotations

import httpx
import pytest
from flask import Flask

from micro_projects.community.places import queries as place_queries
from micro_projects.demo.filling import browser
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.signing import actions as signing_actions
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing import witness_client
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.tlog import note
from micro_projects.verification.witnessing import polling
from micro_projects.verification.witnessing.cosigning import NotSigned
from micro_projects.verification.witnessing.http_server import handle_add_checkpoint
from micro_projects.verification.witnessing.polling import WitnessResult, submit_cosignature, witness_log
from micro_projects.verification.witnessing.state_store import WitnessState
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
BASE = "http://127.0.0.1"


def disclose(app: Flask) -> None:
    place = place_queries.place("QH")
    for n in range(3):
        with begin_write() as now:
            writer.disclose(
                "cycle.ended", build_message(f"第{n}条"), place_id=place.id, path=place.path, at=now
            )
    sign_due(app)


class TamperingTransport(httpx.BaseTransport):
    """What lies between witness and application: passes everything on, or what `change` makes of it."""

    def __init__(self, app: Flask, changes: dict[str, bytes] | None = None) -> None:
        self.app, self.changes = browser(app), changes or {}

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        changed = self.changes.get(request.url.path)
        if changed is not None:
            return httpx.Response(200, content=changed)
        return self.app._transport.handle_request(request)


def poll_log(
    app: Flask, memory: WitnessState, address: str = BASE, changes: dict[str, bytes] | None = None
) -> WitnessResult:
    with begin_write() as now:
        at = int(now.timestamp())
    with httpx.Client(transport=TamperingTransport(app, changes)) as client:
        return witness_log(memory, address, lambda: at, client=client)


def alarm(app: Flask, memory: WitnessState, changes: dict[str, bytes]) -> str:
    with pytest.raises(NotSigned) as why:
        poll_log(app, memory, changes=changes)
    return why.value.code


def test_too_slow_log_server_is_reported_unreachable(
    inside: Flask, memory: WitnessState, monkeypatch: pytest.MonkeyPatch
) -> None:
    disclose(inside)
    monkeypatch.setattr(polling, "LONGEST", -1.0)
    assert alarm(inside, memory, {}) == "unreachable"


def register_witness(memory: WitnessState) -> None:
    with begin_write() as now:
        signing_actions.name_witness(CLOCK_ACTOR, memory.line, "南山区档案馆", now)


def test_registered_witness_cosignature_appears_on_log_page(
    inside: Flask, memory: WitnessState, client
) -> None:
    disclose(inside)
    first = poll_log(inside, memory)
    assert first.trusted
    with (
        pytest.raises(NotSigned, match="not_taken"),
        httpx.Client(transport=TamperingTransport(inside)) as http,
    ):
        submit_cosignature(first, BASE, http)  # nobody named this witness yet
    register_witness(memory)
    disclose(inside)
    second = poll_log(inside, memory, f"{BASE}/log/{first.log}")
    assert second.size > first.size
    assert not second.trusted
    with httpx.Client(transport=TamperingTransport(inside)) as http:
        submit_cosignature(second, BASE, http)
    page = client.get(f"/log/{first.log}").get_data(as_text=True)
    assert "南山区档案馆" in page
    assert second.line in client.get(f"/log/{first.log}/checkpoint").get_data(as_text=True)


def test_witness_detects_tampered_server_responses(inside: Flask, memory: WitnessState) -> None:
    disclose(inside)
    seen = poll_log(inside, memory)
    where = f"/log/{seen.log}"
    with httpx.Client(transport=TamperingTransport(inside)) as http:
        old = http.get(f"{BASE}{where}/checkpoint").content
    disclose(inside)
    poll_log(inside, memory)
    assert alarm(inside, memory, {f"{where}/checkpoint": old}) == "shrunk"
    disclose(inside)
    forged = b'{"proof":["' + b"00" * 32 + b'"]}'
    assert alarm(inside, memory, {f"{where}/proof/consistency": forged}) == "inconsistent"
    for nonsense in (b"", b"[]", b'{"proof":[1]}', b'{"proof":["zz"]}', b'{"proof":' + b"[" * 5000):
        assert alarm(inside, memory, {f"{where}/proof/consistency": nonsense}) == "unreadable"
    assert alarm(inside, memory, {"/log": b"[]", where: b""}) == "no_log"
    assert alarm(inside, memory, {f"{where}/checkpoint": old.replace(b"\n", b"\n\n", 1)}) == "unsigned"
    assert poll_log(inside, memory).size > seen.size  # and nothing was forgotten


def test_log_requests_cosignature_from_serving_witness(inside: Flask, memory: WitnessState) -> None:
    disclose(inside)
    code = poll_log(inside, memory).log  # it knows the log, at an earlier size than the log thinks
    register_witness(memory)
    disclose(inside)
    with begin_write() as now:
        at = int(now.timestamp())

    def witness(request: httpx.Request) -> httpx.Response:
        response = handle_add_checkpoint(memory, request.read(), lambda: at)
        return httpx.Response(response.status, content=response.body.encode())

    assert (
        witness_client.request_cosignature(
            code, "http://witness.example", httpx.Client(transport=httpx.MockTransport(witness))
        )
        == 1
    )
    (seen,) = signing_queries.witnesses(signing_queries.signed(code).log.id)
    assert seen.cosignature is not None
    silent = httpx.MockTransport(lambda _request: httpx.Response(503))
    with pytest.raises(Refused, match="no_answer"):
        witness_client.request_cosignature(code, "http://witness.example", httpx.Client(transport=silent))


def test_malformed_log_list_does_not_crash_witness(memory: WitnessState) -> None:
    nothing = httpx.MockTransport(lambda _request: httpx.Response(200, text="null"))
    with pytest.raises(NotSigned, match="no_log"), httpx.Client(transport=nothing) as http:
        witness_log(memory, BASE, lambda: 1, client=http)


def test_witness_with_pinned_key_rejects_other_listed_key(memory: WitnessState, book) -> None:
    def log(request: httpx.Request) -> httpx.Response:
        keys = f"{old.line}\n{other.line}\n"
        return httpx.Response(200, text=keys if request.url.path.endswith("/key") else book.head())

    (old,), other = book.signers, note.Signer(book.signers[0].name, bytes(32))
    with httpx.Client(transport=httpx.MockTransport(log)) as http:
        for _ in range(2):
            book.signers = [other]
            with pytest.raises(NotSigned, match="unsigned"):
                witness_log(memory, f"{BASE}/log/QH", lambda: 1, key=old.line, client=http)
            book.signers = [old]
            assert witness_log(memory, f"{BASE}/log/QH", lambda: 1, key=old.line, client=http).size == 5


def test_a_key_listed_beside_the_one_that_signed_is_not_trusted(inside: Flask, memory: WitnessState) -> None:
    disclose(inside)
    line = inside.test_client().get("/log/QH/key").get_data(as_text=True)
    signing = note.parse_key(line.strip())
    listed = note.Signer(signing.name, bytes(32)).line
    seen = poll_log(inside, memory, changes={"/log/QH/key": f"{listed}\n{line}".encode()})
    assert seen.trusted == [note.fingerprint(signing.public)]
