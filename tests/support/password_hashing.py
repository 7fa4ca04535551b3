"""Cheap password hashing for tests."""

from __future__ import annotations

from argon2 import PasswordHasher

from micro_projects.community.people import actions as people_actions

REAL = people_actions._HASHER
"""The application's real password hasher, for `tests/community/people/sign_in/test_passwords.py`."""


def use_lowest_cost() -> None:
    """Switch password hashing to the lowest cost."""
    people_actions._HASHER = PasswordHasher(time_cost=1, memory_cost=8, parallelism=1)
    people_actions._DUMMY_HASH = people_actions._HASHER.hash("nobody")
