"""What every bulk table shares: selecting rows, validating them and saving all or none."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, ClassVar, NamedTuple

from flask import request
from flask_babel import lazy_gettext as _l
from wtforms import FormField, HiddenField
from wtforms.fields import SelectChoice

from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.forms import UploadField
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import Form, iter_errors
from micro_projects.web.optimistic_lock import CHANGED

MAX_ROWS = 40
"""Rows per page. It bounds the time under the write lock, and keeps a form below Flask's limit of 1,000 parts."""

NO_ROWS = Refusal("bulk_no_rows", N_("尚未勾选要办理的行。"), N_("请至少勾选一行。"), 422)
UNKNOWN_ROW = Refusal(
    "bulk_unknown_row", N_("%(code)s不在本表中，未保存任何内容。"), N_("请核对下表后重新提交。"), 422
)
EMPTY_ROW = Refusal("bulk_empty_row", N_("本行未填写任何内容。"), N_("请填写内容，或取消勾选。"), 422)
NOT_SAVED = Refusal(
    "bulk_not_saved",
    N_("本表尚未保存，已填写的内容仍保留在页面中。"),
    N_("请更正下列问题，或取消勾选对应行后重新提交。"),
    422,
)


class RowForm(Form):
    """The fields of one row, prefixed with its record's code."""

    class Meta(Form.Meta):
        """The page's form carries the CSRF token."""

        csrf = False

    version = HiddenField()
    skipped: Sequence[str] = ()
    """Fields that turned out not to apply when the row was saved. The preview leaves them out."""
    unasked: Sequence[str] = ()
    """Fields whose answer is known. The page leaves them out."""
    unfolded: Sequence[str] = ()
    """Fields that their column folds, but that this row probably needs."""
    shown_when: ClassVar[Mapping[str, Sequence[str]]] = {}
    """Fields that apply only after one of these answers, given as ``field=value``."""

    def drop(self, *names: str) -> None:
        """Remove fields that do not apply to this row's record."""
        for name in names:
            del self[name]

    def qualify_answers(self, answers: Sequence[str]) -> list[str]:
        """Return the ``field=value`` answers that this row can give, under the fields' names on the page."""
        pairs = (answer.split("=") for answer in answers)
        return [
            f"{self[name].name}={value}" for name, value in pairs if name in self and name not in self.unasked
        ]

    def suggest(self, **values: object) -> None:
        """Prefill fields on a fresh page. Unlike a default, a suggestion counts only if it is sent back."""
        if not self.is_submitted():
            for name, value in values.items():
                self[name].data = value


@dataclass
class Row[Record]:
    record: Record
    code: str
    title: str
    url: str
    summary: str
    form: RowForm
    warning: str = ""
    """Why the row needs a closer look. Such a row is not ticked at first."""
    selected: bool = False
    refusal: str = ""
    paragraphs: Sequence[str] = ()
    """The record's text, where the step needs it read."""
    photo: str | None = None
    """A file token."""


@dataclass(frozen=True)
class Column:
    """A heading with the names of the row fields under it. `folded` ones are rarely needed."""

    heading: str
    fields: Sequence[str]
    folded: Sequence[str] = ()
    fold_label: str = N_("单独说明")
    needed_when: Sequence[str] = ()
    """The answers, as ``field=value``, that require a folded field."""
    shown_when: Sequence[str] = ()
    """The answers without which none of its fields applies."""


class Unsaved(NamedTuple):
    """What a saved row still lacks, as message ids, and where to add it."""

    title: str
    names: Sequence[str]
    url: str


class BulkTable[Record](ABC):
    """One request's table. Subclasses say which records it lists, with which fields, and which action a row calls."""

    title: ClassVar[str]
    introduction: ClassVar[str]
    permission: ClassVar[str]
    record_endpoint: ClassVar[str]
    """The page that does the same for a single record."""
    has_record_tasks: ClassVar[bool] = True
    """Whether the tasks that link to that page are for this step."""
    record_heading: ClassVar[str]
    columns: ClassVar[Sequence[Column]] = ()
    needs_preview: ClassVar[bool] = True
    open_sections = 1
    """How many of the shared forms start unfolded."""
    rows_first: ClassVar[bool] = False
    """Whether the records must be read before the shared forms can be answered."""

    def __init__(self, by: Actor, cycle: Cycle, now: datetime, page: int = 1) -> None:
        """Build the forms: for a page of the waiting records, or for the rows that were submitted."""
        self.by = by
        self.cycle = cycle
        self.now = now
        self.ticked = request.form.getlist("rows")
        self._file_ids: dict[str, int] = {}
        self.sections = self.build_sections()
        records = self.load_records()
        self.records = records
        submitted = request.method == "POST"
        if submitted:
            # A record that someone else has dealt with meanwhile keeps its row, so that it can be named.
            codes = [code for code in records if code in self.ticked or f"{code}-version" in request.form]
        else:
            codes = [code for code in records if self.is_waiting(records[code])][(page - 1) * MAX_ROWS :]
        self.remaining = len(codes[MAX_ROWS:])
        self.rows = [self.build_row(records[code]) for code in codes[:MAX_ROWS]]
        for row in self.rows:
            row.selected = row.code in self.ticked if submitted else not row.warning
            row.form.version.data = row.form.version.data or self.get_version(row.record)

    @classmethod
    def applies_to(cls, cycle: Cycle) -> bool:
        """Return whether a batch's rules have this step."""
        return True

    @abstractmethod
    def build_sections(self) -> Mapping[str, Form]:
        """Create the forms of the shared fields, by heading."""

    @abstractmethod
    def load_records(self) -> Mapping[str, Record]:
        """Return the batch's records by code, in a fixed number of queries."""

    @abstractmethod
    def is_waiting(self, record: Record) -> bool:
        """Return whether a record still needs this step."""

    @abstractmethod
    def get_version(self, record: Record) -> str:
        """Return what must not change between showing a row and saving it."""

    @abstractmethod
    def build_row(self, record: Record) -> Row[Record]:
        """Create a record's row."""

    @abstractmethod
    def save_row(self, record: Record, form: RowForm, now: datetime) -> None:
        """Call the record's action, which checks permissions and rules and writes the audit entry."""

    @property
    def selected(self) -> list[Row[Record]]:
        return [row for row in self.rows if row.selected]

    def list_needed_sections(self) -> Iterable[Form]:
        """Return the shared forms that the ticked rows use."""
        return self.sections.values()

    def list_answers_needing(self, section: Form) -> list[str]:
        """Return the rows' answers, as ``field=value``, that require a shared form."""
        return []

    def list_unsaved(self, codes: Collection[str]) -> list[Unsaved]:
        """Return what these saved records still lack. Tables whose rows are saved whole have nothing to add."""
        return []

    def validate(self) -> None:
        """Validate the shared fields and ticked rows, storing their uploads. Call it before taking the write lock."""
        forms = [*self.list_needed_sections(), *(row.form for row in self.selected)]
        invalid = [form for form in forms if not form.validate()]
        require(self.ticked, NO_ROWS)
        listed = {row.code for row in self.rows}
        for code in self.ticked:
            require(code in listed, UNKNOWN_ROW, code=code[:40])
        require(not invalid, NOT_SAVED)

    def save(self, now: datetime) -> None:
        """Save the ticked rows. If any is refused, try the rest to name them all, then raise to roll back."""
        for row in self.selected:
            submitted_version = row.form.version.data
            current_version = self.get_version(row.record)
            row.form.version.data = current_version  # once told of a change, the user can submit again
            try:
                require(submitted_version == current_version, CHANGED)
                self.save_row(row.record, row.form, now)
            except Refused as refused:
                row.refusal = format_refusal(refused)
        require(not any(row.refusal for row in self.rows), NOT_SAVED)

    def attach(self, field: UploadField, title: str, now: datetime, *, public: bool) -> int | None:
        """File an upload under the batch, once however many rows use it; return its id, or None without one."""
        if field.prepared is not None and field.name not in self._file_ids:
            owner = self.cycle.ref, self.cycle.place_id, self.cycle.path
            file = attach_file(self.by, field.prepared, *owner, title, now, public=public)
            self._file_ids[field.name] = file.id
        return self._file_ids.get(field.name)

    def list_columns(self) -> list[Column]:
        used = {
            field.short_name
            for row in self.rows
            for field in row.form
            if field.short_name not in row.form.unasked
        }
        return [column for column in self.columns if used & {*column.fields, *column.folded}]

    def list_errors(self) -> list[tuple[str, list[object]]]:
        """Return each error as (the id of its element, the parts of its message)."""
        errors: list[tuple[str, list[object]]] = []
        for heading, form in self.sections.items():
            for outer_field in form:
                label_parts = (
                    [heading, outer_field.label.text] if isinstance(outer_field, FormField) else [heading]
                )
                errors += [
                    (field.id, [*label_parts, field.label.text, error])
                    for field, error in iter_errors([outer_field])
                ]
        for row in self.rows:
            name = f"{row.code} {row.title}"
            errors += [(field.id, [name, field.label.text, error]) for field, error in iter_errors(row.form)]
            if row.refusal:
                errors.append((row.code, [name, row.refusal]))
        return errors


def build_choices(labels: Mapping[str, str], blank: str = "") -> list[Any]:
    """Return the options of a select field from message ids, after an empty one labelled `blank`, if given."""
    options = {"": blank, **labels} if blank else labels
    return [SelectChoice(value, _l(label)) for value, label in options.items()]
