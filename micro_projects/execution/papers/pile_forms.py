"""The forms of the pile's page: the upload, and one form for its drafts and loose pages."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from hashlib import sha256
from typing import Any

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import FileStorage
from wtforms import Field, HiddenField, MultipleFileField, SelectChoice, SelectField

from micro_projects.community.files.rules import MAX_PHOTO_BYTES
from micro_projects.execution.facts import rules
from micro_projects.execution.money.invoices.forms import InvoiceField
from micro_projects.execution.papers.entry import Entry
from micro_projects.execution.papers.forms import PaperForm, read_values
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.text import clean_line
from micro_projects.web.errors import BAD_REQUEST
from micro_projects.web.forms import Form, iter_errors
lazy from micro_projects.execution.papers.pile_upload_actions import Choice

_MOST_DRAFTS = 20
"""Shown at once. The others follow as these are entered."""


class UploadForm(Form):
    files = MultipleFileField(_l("拍照，或选择照片、PDF"), render_kw={"accept": InvoiceField.accepts})

    def read_files(self) -> tuple[list[Choice], list[bytes]]:
        files = [file for file in self.files.data or () if isinstance(file, FileStorage) and file]
        bodies = [file.stream.read(MAX_PHOTO_BYTES + 1) for file in files]
        choices = [
            _build_choice(file.filename or "", len(body), sha256(body).hexdigest())
            for file, body in zip(files, bodies, strict=True)
        ]
        return choices, bodies


def read_choices() -> list[Choice]:
    """Return the files that `pile.js` announces."""
    names, stamps = request.form.getlist("name"), request.form.getlist("stamp")
    sizes = request.form.getlist("size", type=int)
    require(len(names) == len(sizes) == len(stamps) and min(sizes, default=0) >= 0, BAD_REQUEST)
    return list(map(_build_choice, names, sizes, stamps, strict=True))


def _build_choice(name: str, size: int, stamp: str) -> Choice:
    return Choice(clean_line(name)[-60:], min(size, MAX_PHOTO_BYTES + 1), stamp[:64])


class SortForm(Form):
    """Every button keeps what was typed: ``enter``, ``draft``, or ``attach``, ``sort`` and ``discard`` for pages."""

    button = HiddenField(default="enter")
    target = SelectField(_l("归入哪份草稿或哪个项目"), validate_choice=False, default="")
    kind = SelectField(
        _l("是什么单据"), validate_choice=False, default="", description=_l("归入草稿时不用选。")
    )

    def load(self, projects: Mapping[int, Project], drafts: Sequence[Paper], papers: Sequence[Paper]) -> None:
        """Offer `drafts` to be finished, and the projects with their unconfirmed `papers` as places for pages."""
        self.projects, self.drafts = projects, {str(paper.id): paper for paper in drafts}
        drafts = drafts[:_MOST_DRAFTS]
        self.target.choices = [
            SelectChoice("", _("请选择")),
            *(
                SelectChoice(f"paper{paper.id}", name_paper(paper, projects), optgroup=_("未确认的单据"))
                for paper in papers
            ),
            *(
                SelectChoice(f"project{key}", f"{project.title} {project.code}", optgroup=_("新建一份单据"))
                for key, project in projects.items()
            ),
        ]
        self.kind.choices = [
            SelectChoice(key, _(name)) for key, name in {"": N_("请选择"), **rules.LABELS}.items()
        ]
        is_posted = self.button.raw_data is not None
        shown = request.form.getlist("project", type=int) if is_posted else [row.project_id for row in drafts]
        self.entries = [
            Entry(
                projects[key],
                [paper for paper in drafts if paper.project_id == key],
                is_posted=is_posted,
                prefix=f"p{key}-",
            )
            for key in dict.fromkeys(shown)
            if key in projects
        ]

    def is_entering(self, part: PaperForm) -> bool:
        """Return whether a paper is to be entered. One without a day stays a draft."""
        return self.button.data == "enter" and bool(part.day.data)

    def iter_handled(self, entry: Entry) -> Iterator[PaperForm]:
        """Yield the papers that are entered or were edited. Merely seeing one must not make somebody its typist."""
        for part in entry.parts:
            draft = self.drafts.get(part.paper_id.data)
            if (
                self.is_entering(part)
                or not draft
                or _read_typed(part) != _read_typed(entry.show_draft(draft))
            ):
                yield part

    def list_blank(self, part: PaperForm) -> list[str]:
        """Return the required fields that the draft leaves to be written by hand, such as an acceptance's result."""
        draft = self.drafts.get(part.paper_id.data)
        stored = read_values(draft) if draft else {}
        return [name for name in part.kind.needed if not stored.get(name) or name == "is_passed"]

    def has_errors(self, part: PaperForm) -> bool:
        return any(iter_errors(part))

    def list_errors(self) -> list[tuple[str, str]]:
        errors = [("target", str(error)) for _field, error in iter_errors(self)]
        for entry in self.entries:
            errors += [(target, f"{entry.project.title} · {line}") for target, line in entry.list_errors()]
        return errors

    def validate(self, extra_validators: Any = None) -> bool:
        is_valid = super().validate(extra_validators)
        day, signed = None, None
        for _project, part in self.list_cards():
            part.validate()
            day = part.day.data = day if self.is_same(part.day) else part.day.data
            if "signers" in part:
                if signed is not None and self.is_same(part.signers):
                    part.copy_signers(signed)
                signed = part
            is_valid &= part.check(is_draft=not self.is_entering(part))
        return is_valid

    def list_cards(self) -> list[tuple[Project, PaperForm]]:
        """Return the drafts by kind, since papers of one kind are often signed together."""
        cards = [(entry.project, part) for entry in self.entries for part in entry.parts]
        return sorted(cards, key=lambda card: rules.POSITIONS[card[1].kind.code])

    def is_same(self, field: Field) -> bool:
        """Return whether a field was ticked as being the same as on the card above."""
        return field.name in request.form.getlist("same")


def name_paper(paper: Paper, projects: Mapping[int, Project]) -> str:
    words = (projects[paper.project_id].title, _(rules.LABELS[paper.kind]), paper.amount, paper.party)
    return " · ".join(map(str, filter(None, words)))


def _read_typed(part: PaperForm) -> Any:
    return _drop_blanks(
        {name: value for name, value in part.data.items() if name not in ("paper_id", "shown", "scans")}
    )


def _drop_blanks(value: Any) -> Any:
    """Return form data without its empty values, and with ticked ids in order."""
    if isinstance(value, dict):
        return {key: kept for key, one in value.items() if (kept := _drop_blanks(one)) is not None} or None
    if isinstance(value, list):
        return sorted(filter(None, map(_drop_blanks, value)), key=repr) or None
    return None if value is False or value == "" else value
