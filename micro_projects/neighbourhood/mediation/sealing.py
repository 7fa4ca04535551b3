"""Encryption of confidential cases, each with its own data key wrapped by a key outside the database.

Participants are encrypted too and looked up by keyed hash, so the database alone shows that a case exists but not
whose it is. The audit trail (`UNNAMED`) and notifications name nobody either.
"""

from __future__ import annotations

import json
from typing import Any

from micro_projects.community.people import queries as people_queries
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor

BOUND = "mediation"
"""The context string for encryption and keyed hashes."""
UNNAMED = Actor(None, "")
"""The anonymous actor for audit entries, so auditors cannot tell who takes part in a case."""


def new_key() -> bytes:
    """Return a new wrapped data key for one case."""
    return people_queries.vault().new_key()


def seal(key: bytes | None, said: dict[str, Any]) -> bytes:
    """Encrypt a dictionary with a case's data key, which must not have been destroyed."""
    assert key is not None, "a case that is forgotten takes no words"
    return people_queries.vault().seal(key, BOUND, canonical.dump(said).decode())


def opened(key: bytes | None, sealed: bytes | None) -> dict[str, Any]:
    """Decrypt with the case's key; the result is empty if the key is None or lost, or the value None."""
    if key is None or sealed is None or is_lost(key):
        return {}
    payload: dict[str, Any] = json.loads(people_queries.vault().open(key, BOUND, sealed))
    return payload


def is_lost(key: bytes | None) -> bool:
    """Return whether a case went with a lost personal-data key."""
    return people_queries.vault().is_lost(key)


def hash_person_id(person_id: int) -> bytes:
    """Return the keyed hash of a person id, used to look up their cases."""
    return people_queries.vault().index(BOUND, str(person_id))


def code_index(code: str) -> bytes:
    """Return the keyed hash of an invitation code, used to look up its mediation."""
    return people_queries.vault().index(f"{BOUND} code", code)
