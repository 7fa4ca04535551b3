"""Forms for adding or correcting one resident. Input is parsed like a roll file's cells."""

from __future__ import annotations

from typing import Any

from flask_babel import lazy_gettext as _l
from flask_babel import lazy_pgettext
from wtforms import SelectField, StringField, SubmitField
from wtforms.fields import SelectChoice

from micro_projects.community.people.roll.resident_rules import WHY_NUMBER
from micro_projects.tables import cell_types
from micro_projects.web.formatting import get_place_name
from micro_projects.web.forms import Form, at_most, required
from micro_projects.web.import_feedback import CellValidator
lazy from micro_projects.community.people.roll.resident_actions import Details

_NO_AUTOCOMPLETE = {"autocomplete": "off", "spellcheck": "false"}


class _Resident(Form):
    def choose(self, grids: Any, none: Any) -> None:
        self.grid.choices = [
            SelectChoice("", none),
            *(SelectChoice(str(grid.id), get_place_name(grid)) for grid in grids),
        ]

    def details(self) -> Details:
        return Details(
            self.name.data or "",
            self.national_id.data or "",
            self.phone.data or "",
            self.household.data or "",
            int(self.grid.data) if self.grid.data else None,
        )


class AddResident(_Resident):
    national_id = StringField(
        _l("证件号码"),
        [required(), at_most(40), CellValidator(cell_types.IDENTITY)],
        render_kw=_NO_AUTOCOMPLETE,
    )
    name = StringField(
        _l("姓名"), [required(), at_most(40), CellValidator(cell_types.NAME)], render_kw=_NO_AUTOCOMPLETE
    )
    household = StringField(
        _l("户号"), [required(), at_most(30), CellValidator(cell_types.HOUSEHOLD)], render_kw=_NO_AUTOCOMPLETE
    )
    phone = StringField(
        _l("电话"),
        [at_most(40), CellValidator(cell_types.PHONE)],
        render_kw=_NO_AUTOCOMPLETE | {"inputmode": "tel"},
    )
    grid = SelectField(_l("网格"), choices=[])
    submit = SubmitField(_l("列入名册"))


class AddResidentWithoutId(AddResident):
    national_id = StringField(
        _l("证件号码"), [at_most(40), CellValidator(cell_types.IDENTITY)], render_kw=_NO_AUTOCOMPLETE
    )


class CorrectResidentForm(_Resident):
    """Form for correcting a resident; empty fields stay unchanged."""

    name = StringField(_l("姓名"), [at_most(40), CellValidator(cell_types.NAME)], render_kw=_NO_AUTOCOMPLETE)
    phone = StringField(
        _l("电话"),
        [at_most(40), CellValidator(cell_types.PHONE)],
        render_kw=_NO_AUTOCOMPLETE | {"inputmode": "tel"},
    )
    household = StringField(
        _l("户号"), [at_most(30), CellValidator(cell_types.HOUSEHOLD)], render_kw=_NO_AUTOCOMPLETE
    )
    grid = SelectField(_l("网格"), choices=[])
    national_id = StringField(
        _l("证件号码"), [at_most(40), CellValidator(cell_types.IDENTITY)], render_kw=_NO_AUTOCOMPLETE
    )
    why = SelectField(
        _l("证件号码更正原因"),
        choices=[
            SelectChoice("", _l("（仅更正号码时选择）")),
            *(SelectChoice(code, _l(why)) for code, why in WHY_NUMBER.items()),
        ],
    )
    submit = SubmitField(lazy_pgettext("button", "更正"))
