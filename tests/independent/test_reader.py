"""The independent reader and a third-party Merkle library verify a simulated year's log."""

import base64

import pymerkle
import pytest
from independent import reader
from nacl.signing import SigningKey

pytestmark = pytest.mark.played
LOG = "/log/QH/"


@pytest.fixture
def get(client):
    def fetch(path: str) -> bytes | None:
        answer = client.get(LOG + path)
        return answer.data if answer.status_code == 200 else None

    return fetch


@pytest.fixture
def keys(get) -> list[str]:
    return get("key").decode().splitlines()


def parse_checkpoint(note: bytes) -> tuple[int, bytes]:
    _origin, size, root = note.decode().splitlines()[:3]
    return int(size), base64.b64decode(root)


def fetch_earlier_checkpoint(client, size: int) -> bytes:
    """The newest head signed at `size` or before."""
    while True:
        answer = client.get(f"{LOG}checkpoint?size={size}")
        if answer.status_code == 200:
            return answer.data
        size -= 1


def test_independent_reader_accepts_public_log(client, get, keys) -> None:
    size, _root = parse_checkpoint(get("checkpoint"))
    entries = reader.read(get, keys, parse_checkpoint(fetch_earlier_checkpoint(client, size // 2)))
    assert len(entries) == size > 150
    assert {"notice.D1", "notice.D2", "notice.D3", "round.counted"} <= {entry["kind"] for entry in entries}
    assert get("tile/0/999") is None  # nothing beyond what is signed


def test_log_roots_and_proofs_match_pymerkle(client, get) -> None:
    size, root = parse_checkpoint(get("checkpoint"))
    tree = pymerkle.InmemoryTree(algorithm="sha256")
    for entry in reader.entries(get, size):
        tree.append_entry(entry)
    assert tree.get_root(size) == root
    for old in (1, size // 3, size - 1, size):
        response = client.get(f"{LOG}proof/consistency?from={old}&to={size}").get_json()
        assert response["from_root"] == tree.get_root(old).hex()
        proof = tree.prove_consistency(old, size)
        pymerkle.verify_consistency(bytes.fromhex(response["from_root"]), root, proof)
    for index in (0, size // 2, size - 1):
        response = client.get(f"{LOG}proof/inclusion?index={index}&size={size}").get_json()
        proof = tree.prove_inclusion(index + 1, size)
        pymerkle.verify_inclusion(bytes.fromhex(response["leaf"]), root, proof)
        assert set(response["proof"]) <= set(proof.serialize()["path"])


def forge_checkpoint(note: bytes, text: str, key: SigningKey | None = None) -> bytes:
    """Another text under the old signature, or signed by a stranger under the log's name and key id."""
    _text, _, line = note.decode().rpartition("\n\n")
    if key is None:
        return f"{text}\n{line}".encode()
    dash, name, encoded = line.splitlines()[0].split(" ")
    signed = base64.b64decode(encoded)[:4] + key.sign(text.encode()).signature
    return f"{text}\n{dash} {name} {base64.b64encode(signed).decode()}\n".encode()


def checkpoint_text(note: bytes, size: int, root: bytes) -> str:
    return f"{note.decode().splitlines()[0]}\n{size}\n{base64.b64encode(root).decode()}\n"


@pytest.mark.parametrize("what", ["changed", "removed", "reordered", "forked", "forged", "replayed", "tile"])
def test_independent_reader_detects_each_kind_of_tampering(client, get, keys, what: str) -> None:
    note = get("checkpoint")
    size, root = parse_checkpoint(note)
    bundle = reader.tile_path("entries", 0, min(256, size))
    entries = reader.entries(get, size)[: min(256, size)]
    changes: dict[str, bytes] = {}
    if what == "changed":
        entries[3] = entries[3].replace(b'"v":1', b'"v":2')
    elif what == "removed":
        del entries[3]
    elif what == "reordered":
        entries[3], entries[4] = entries[4], entries[3]
    elif what == "forked":  # a whole other tree, under the old signature
        other = reader.tree_hash([reader.sha(b"\x00" + entry) for entry in entries[::-1]])
        changes["checkpoint"] = forge_checkpoint(note, checkpoint_text(note, size, other))
    elif what == "forged":
        changes["checkpoint"] = forge_checkpoint(
            note, checkpoint_text(note, size, root), SigningKey.generate()
        )
    elif what == "replayed":
        changes["checkpoint"] = fetch_earlier_checkpoint(client, size // 2)
    else:
        tile = reader.tile_path("0", 0, min(256, size))
        changes[tile] = bytes(32) + get(tile)[32:]
    if what in ("changed", "removed", "reordered"):
        changes[bundle] = b"".join(len(entry).to_bytes(2, "big") + entry for entry in entries)
    with pytest.raises(reader.VerificationError):
        reader.read(lambda path: changes.get(path) or get(path), keys, (size, root))


def test_key_line_with_altered_name_is_rejected(keys) -> None:
    name, rest = keys[0].split("+", 1)
    with pytest.raises(reader.VerificationError, match="key id"):
        reader.parse_key(f"{name}x+{rest}")
