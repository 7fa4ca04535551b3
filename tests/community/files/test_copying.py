"""Copying stored files after an interruption, and storage at a relative path."""

from __future__ import annotations

from pathlib import Path

import pytest
from flask import send_file

from micro_projects.community.files import storage, storage_backends, storage_copy

PHOTO = {"480": b"small", "1920": b"large"}


@pytest.fixture
def folders(tmp_path: Path) -> tuple[storage_backends.Folder, storage_backends.Folder]:
    """From where, and to where."""
    return storage_backends.Folder(tmp_path / "source"), storage_backends.Folder(tmp_path / "target")


def test_interrupted_copy_is_retried(folders) -> None:
    (source, target), token = folders, storage.new_token()
    source.write(token, PHOTO)
    half = target.place(token).with_name(f".{token}")
    half.mkdir(parents=True)
    (half / "480").write_bytes(b"sm")
    assert storage_copy.copy(source, target) == (1, 2, 10)


def test_partial_file_does_not_replace_complete_file(folders) -> None:
    (source, target), token = folders, storage.new_token()
    source.write(token, {"480": PHOTO["480"]})
    target.write(token, PHOTO)
    storage_copy.copy(source, target)
    assert target.parts(token) == sorted(PHOTO)


def test_relative_storage_path_is_same_for_writing_and_serving(
    inside, settings, tmp_path, monkeypatch
) -> None:
    monkeypatch.chdir(tmp_path)
    store, token = storage_backends.open_store("files", settings), storage.new_token()
    store.write(token, PHOTO)
    with inside.test_request_context(), send_file(store.sendable(token, "480")) as sent:
        assert sent.content_length == len(PHOTO["480"])
