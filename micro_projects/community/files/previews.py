"""Photos in the preview of the action that makes them public."""

from __future__ import annotations

from base64 import b64encode
from contextlib import suppress
from typing import NamedTuple

from flask import g

from micro_projects.community.files import rules, storage
from micro_projects.community.files.models import File
from micro_projects.web import preview


class PreviewPhoto(NamedTuple):
    token: str
    caption: str

    def load_data_url(self) -> str:
        """Return the photo inline, as it has no address until the action commits; empty if it is lost."""
        with suppress(FileNotFoundError):
            return (
                f"data:image/jpeg;base64,{b64encode(storage.read(self.token, str(rules.WIDTHS[0]))).decode()}"
            )
        return ""


def show_photo(file: File) -> None:
    """Add a photo to the preview, if one is being collected. It is read only if the page is shown."""
    if file.is_photo and not file.is_withheld and preview.is_collecting():
        g.setdefault("preview_photos", {})[file.token] = PreviewPhoto(file.token, file.alt)
