"""A form field for several photos at once."""

from __future__ import annotations

from collections.abc import Callable
from typing import IO, Any, NamedTuple

from flask import request
from flask_babel import gettext as _
from werkzeug.datastructures import FileStorage
from wtforms import MultipleFileField

from micro_projects.community.files import storage
from micro_projects.community.files.forms import PhotoField
from micro_projects.community.files.uploads import StoredUpload, prepare_photo
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.text import clean_line
from micro_projects.web import preview
from micro_projects.web.errors import format_refusal


class Upload(NamedTuple):
    """A stored photo, with the (name, value) of the input that carries it when the form is shown again."""

    filename: str
    photo: StoredUpload
    carried: tuple[str, str] | None


class PhotosField(MultipleFileField):  # type: ignore[misc]  # the library has no types
    """Up to `limit` photos. Validation stores them in `uploads`; one bad file does not lose the others."""

    def __init__(self, label: Any = None, *, limit: int, **kwargs: Any) -> None:
        super().__init__(label, render_kw={"accept": PhotoField.accepts}, **kwargs)
        self.limit = limit
        self.prepares: Callable[[IO[bytes]], StoredUpload] = prepare_photo
        self.uploads: list[Upload] = []

    def pre_validate(self, form: Any) -> None:
        """Take over the photos of an earlier submission, then store the new ones."""
        for name in (f"{self.name}-{index}" for index in range(self.limit)):
            saved_upload = preview.load_carried_upload(name)
            if saved_upload and storage.store().parts(saved_upload["token"]):
                self._keep(saved_upload.pop("filename"), StoredUpload.again(saved_upload))
            elif request.form.get(name + preview.KEPT):
                self.errors.append(_("此前选择的文件已过期，请重新选择。"))
        files = [file for file in self.data or () if isinstance(file, FileStorage) and file]
        room = self.limit - len(self.uploads)
        if len(files) > room:
            self.errors.append(_("最多上传 %(most)d 张照片。", most=self.limit))
        for file in files[:room]:
            filename = clean_line(file.filename or "")[-60:]
            try:
                self._keep(filename, self.prepares(file.stream))
            except Refused as refused:
                self.errors.append(filename + _("：") + format_refusal(refused))

    def _keep(self, filename: str, photo: StoredUpload) -> None:
        name = f"{self.name}-{len(self.uploads)}"
        preview.keep_file(name, {**photo.known(), "filename": filename})
        self.uploads.append(Upload(filename, photo, preview.get_upload_hidden_field(name)))
