"""Request a cosignature of the newest checkpoint from a C2SP tlog-witness server."""

from __future__ import annotations

from base64 import b64encode

import httpx

from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.signing import actions, queries, refusals
from micro_projects.disclosure.signing.models import LogCheckpoint
from micro_projects.kernel.refusal import N_, Refusal, Refused, require, require_found
from micro_projects.kernel.tlog import merkle, note
from micro_projects.web.context import real_now
from micro_projects.web.transactions import begin_write

SECONDS = 20
NO_ANSWER = Refusal(
    "no_answer", N_("见证人未签名：%(why)s"), N_("请联系见证人，核对地址及对方登记的公钥后重试。")
)


def request_cosignature(code: str, address: str, client: httpx.Client | None = None) -> int:
    """Send the newest checkpoint to the witness, store its cosignatures and return how many are new."""
    row = queries.signed(code)
    head = require_found(row.checkpoint, refusals.NO_LOG_YET)
    text, _signatures = note.split(head.note)
    cosigned_size = queries.cosigned_size(head.log_id)
    url = address.rstrip("/") + "/add-checkpoint"
    with client or httpx.Client(timeout=SECONDS, follow_redirects=False) as http:
        response = _post_checkpoint(http, url, head, cosigned_size)
        if response.status_code == 409:  # the witness last saw a different size
            witness_size = response.text.strip()
            require(
                witness_size.isascii()
                and witness_size.isdigit()
                and len(witness_size) < 20
                and int(witness_size) <= head.size,
                NO_ANSWER,
                why=f"409 {witness_size[:80]}",
            )
            response = _post_checkpoint(http, url, head, int(witness_size))
    require(response.status_code == 200, NO_ANSWER, why=f"{response.status_code} {response.text[:200]}")
    with begin_write() as now:
        return actions.cosign(head, text, response.text.removesuffix("\n").split("\n"), now, real_now())


def _post_checkpoint(http: httpx.Client, url: str, head: LogCheckpoint, old_size: int) -> httpx.Response:
    """Send the checkpoint with its consistency proof from size `old_size`."""
    proof = page_queries.with_nodes(
        head.log_id, lambda read: merkle.consistency_proof(old_size, head.size, read)
    )
    lines = [f"old {old_size}", *(b64encode(node).decode() for node in proof)]
    body = "\n".join(lines) + "\n\n" + head.note
    try:
        return http.post(url, content=body.encode())
    except httpx.HTTPError as error:
        raise Refused(NO_ANSWER, why=type(error).__name__) from None
