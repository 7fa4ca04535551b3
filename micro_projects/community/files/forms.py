"""Form fields for uploads. Validation decodes and stores the file, so it must run before the write transaction."""

from __future__ import annotations

from collections.abc import Callable
from io import BytesIO
from typing import IO, Any

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField
from werkzeug.datastructures import FileStorage
from wtforms import StringField
from wtforms.utils import unset_value
from wtforms.validators import StopValidation

from micro_projects.community.files import rules, storage
from micro_projects.community.files.uploads import (
    StoredUpload,
    discard,
    prepare,
    prepare_document,
    prepare_photo,
    prepare_table,
)
from micro_projects.kernel.refusal import Refused
from micro_projects.web import preview
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import at_most, reject_personal_numbers


class UploadField(FileField):  # type: ignore[misc]
    """A field for a photo or PDF.

    After validation, `prepared` holds the stored photo or PDF, or None if none was chosen.
    """

    data: Any
    prepares: Callable[[IO[bytes]], StoredUpload] = staticmethod(prepare)
    accepts = "image/*,application/pdf"
    hint = _l("照片（不超过 30 MB）或 PDF 文件（不超过 12 MB）。")

    def __init__(self, label: Any = None, validators: Any = None, **kwargs: Any) -> None:
        kwargs.setdefault("description", self.hint)
        kwargs["render_kw"] = {"accept": self.accepts, **kwargs.get("render_kw", {})}
        super().__init__(label, validators, **kwargs)
        self.prepared: StoredUpload | None = None
        self._kept: StoredUpload | None = None

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Use the newly chosen file, or else the one carried over from a preview or redisplayed form."""
        super().process_formdata(valuelist)
        saved_upload = None if self.data else preview.load_carried_upload(self.name)
        if saved_upload and storage.store().parts(
            saved_upload["token"]
        ):  # the daily sweep may have removed it
            self._kept = StoredUpload.again(saved_upload)
            self.data = FileStorage(BytesIO(), self._kept.token)

    def pre_validate(self, form: Any) -> None:
        """Validate and store the upload; a rejection becomes a field error."""
        if not self.data:
            if request.form.get(self.name + preview.KEPT):
                raise StopValidation(_("此前选择的文件已过期，请重新选择。"))
            return
        try:
            self.prepared = self._kept or self.prepares(self.data.stream)
        except Refused as refused:
            raise StopValidation(format_refusal(refused)) from refused
        preview.keep_file(self.name, self.prepared.known())

    @property
    def carried(self) -> tuple[str, str] | None:
        """Return the (name, value) of the hidden field that carries the stored upload on redisplay, or None."""
        return preview.get_upload_hidden_field(self.name)


class PhotoField(UploadField):
    prepares = staticmethod(prepare_photo)
    accepts = "image/*"  # given a list of types, WeChat on Android offers no camera
    hint = _l("照片不超过 30 MB，拍摄地点信息将自动清除。")


class DocumentField(UploadField):
    prepares = staticmethod(prepare_document)
    accepts = "application/pdf"
    hint = _l("PDF 文件，不超过 12 MB。")


class TableField(UploadField):
    """An upload field for an XLSX or PDF table, such as a bill of quantities."""

    prepares = staticmethod(prepare_table)
    accepts = ".xlsx,application/pdf"
    hint = _l("Excel 表格（.xlsx）或 PDF 文件，不超过 12 MB。")


class AltField(StringField):  # type: ignore[misc]
    """A photo's alt text; required when the field named `of` has a file."""

    def __init__(self, label: Any = None, *, of: str, **kwargs: Any) -> None:
        kwargs.setdefault("description", _l("请用一句话描述照片内容，供读屏软件朗读。"))
        super().__init__(
            label or _l("照片说明"), [at_most(rules.ALT_CHARACTERS), reject_personal_numbers], **kwargs
        )
        self.of = of
        self._beside = kwargs.get("_form")

    def process(self, formdata: Any, data: Any = unset_value, extra_filters: Any = None) -> None:
        """Process the input, marking the field as required if its photo field is."""
        super().process(formdata, data, extra_filters)
        if self._beside is not None and self._beside[self.of].flags.required:
            self.flags.required = True

    def pre_validate(self, form: Any) -> None:
        if form[self.of].data and not (self.data or "").strip():
            raise StopValidation(format_refusal(Refused(rules.NO_ALT)))


def discard_uploads(form: Any, *, again: bool = True) -> None:
    """Delete a rejected form's stored uploads. With `again`, spare those that the redisplayed form carries."""
    files = (field for field in form if isinstance(field, UploadField))
    discard(*(field.prepared for field in files if not again or field.carried is None))
