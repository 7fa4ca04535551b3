"""A C2SP tlog-witness server, which responds to `POST /add-checkpoint` with a cosignature.

The request body is `old N`, the consistency proof as base64 lines, an empty line and the signed note.
"""

from __future__ import annotations

from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import NamedTuple

from micro_projects.kernel.tlog import checkpoint, note
from micro_projects.verification.witnessing.cosigning import NotSigned, accept, verify_note
from micro_projects.verification.witnessing.state_store import WitnessState

MOST_BYTES = note.MOST_BYTES + 64 * 64
MOST_NODES = 63
"""The maximum proof length, from the specification."""
SIZE = "text/x.tlog.size"
PLAIN = "text/plain; charset=utf-8"
STATUS = {"unsigned": 403, "origin": 404, "shrunk": 409, "fork": 422, "inconsistent": 422}


class HttpResponse(NamedTuple):
    status: int
    media: str
    body: str


class CosignRequest(NamedTuple):
    old: int
    proof: list[bytes]
    raw: str


def parse(body: bytes) -> CosignRequest:
    try:
        text = body.decode()
    except UnicodeDecodeError:
        raise note.BadNote("not UTF-8") from None
    header, separator, raw = text.partition("\n\n")
    lines = header.split("\n")
    if not separator or not lines[0].startswith("old ") or len(lines) - 1 > MOST_NODES:
        raise note.BadNote("not a request for a cosignature")
    proof = [note.strict_base64(line) for line in lines[1:]]
    if any(len(node) != 32 for node in proof):
        raise note.BadNote("a hash has 32 bytes")
    return CosignRequest(checkpoint.number(lines[0].removeprefix("old ")), proof, raw)


def handle_add_checkpoint(memory: WitnessState, body: bytes, seconds: Callable[[], int]) -> HttpResponse:
    """Handle an `add-checkpoint` body and return the response: a cosignature or an error. Unknown logs get 404."""
    try:
        request = parse(body)
        origin = checkpoint.parse(note.split(request.raw)[0]).origin
    except note.BadNote as error:
        return HttpResponse(400, PLAIN, f"{error}\n")
    with memory.alone():
        log = memory.log(origin)
        if log is None:
            return HttpResponse(404, PLAIN, "unknown log\n")
        try:
            head, _text, signed_note = verify_note(request.raw, log)
            last_size = log.last.size if log.last else 0
            if request.old > head.size:
                return HttpResponse(400, PLAIN, "old is larger than the checkpoint\n")
            if request.old != last_size:
                return HttpResponse(409, SIZE, f"{last_size}\n")
            line = accept(memory, log, request.raw, request.proof, seconds())
            memory.retire(log, signed_note)
            return HttpResponse(200, PLAIN, line)
        except NotSigned as refused:
            return HttpResponse(STATUS[refused.code], PLAIN, f"{refused.code} {refused.detail}\n")


def server(memory: WitnessState, port: int, seconds: Callable[[], int]) -> ThreadingHTTPServer:
    """Return a witness HTTP server bound to 127.0.0.1, for use behind a proxy. Call `serve_forever` to run it."""

    class Handler(BaseHTTPRequestHandler):
        timeout = 20

        def do_POST(self) -> None:
            length = self.headers.get("Content-Length", "")
            if self.path != "/add-checkpoint":
                self._say(HttpResponse(404, PLAIN, "there is only /add-checkpoint\n"))
            elif not (length.isascii() and length.isdigit()) or int(length) > MOST_BYTES:
                self._say(HttpResponse(400, PLAIN, "no length, or too long\n"))
            else:
                self._say(handle_add_checkpoint(memory, self.rfile.read(int(length)), seconds))

        def _say(self, response: HttpResponse) -> None:
            body = response.body.encode()
            self.send_response(response.status)
            self.send_header("Content-Type", response.media)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            """Suppress the access log; the state folder records what was signed."""

    return ThreadingHTTPServer(("127.0.0.1", port), Handler)
