"""What is said in confidence at rest: each case has a data key of its own, wrapped by the key outside the database.

Who takes part is sealed too, and found by a keyed hash: without the key the database tells that there was a case of
some kind, not whose. The journal and messages name nobody either (`UNNAMED`, `letters`).
"""

from __future__ import annotations

import json
from typing import Any

from micro_projects.community.people import queries as people
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor

BOUND = "mediation"
"""What the vault binds these texts and hashes to."""
UNNAMED = Actor(None, "")
"""By whom the journal says that it was done: whoever audits learns that a case went on, never who is in it."""


def new_key() -> bytes:
    """A fresh key for one case, wrapped."""
    return people.vault().new_key()


def seal(key: bytes | None, said: dict[str, Any]) -> bytes:
    """Encrypt something of a case; its key is there until the case is forgotten."""
    assert key is not None, "a case that is forgotten takes no words"
    return people.vault().seal(key, BOUND, canonical.dump(said).decode())


def opened(key: bytes | None, sealed: bytes | None) -> dict[str, Any]:
    """The same in clear; nothing once its key is destroyed."""
    if key is None or sealed is None:
        return {}
    found: dict[str, Any] = json.loads(people.vault().open(key, BOUND, sealed))
    return found


def hash_person_id(person_id: int) -> bytes:
    """By which somebody's cases are found."""
    return people.vault().index(BOUND, str(person_id))


def code_index(code: str) -> bytes:
    """By which an invitation is found."""
    return people.vault().index(f"{BOUND} code", code)
