"""Form for a proposal's map position."""

from __future__ import annotations

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import IntegerField, RadioField, SubmitField
from wtforms.validators import Optional

from micro_projects.community.places.map_drawing import Projection
from micro_projects.proposals.locations.rules import Location
from micro_projects.web.converters import discard_if_too_large
from micro_projects.web.forms import Form

SIZES = (288, 640)
"""Allowed display widths of the clickable map, in pixels; needed to interpret click coordinates."""


class PointForm(Form):
    """Form that receives a map click (`x`, `y`, `width`), a grid choice or a removal."""

    x = IntegerField(validators=[Optional()], filters=[discard_if_too_large])
    y = IntegerField(validators=[Optional()], filters=[discard_if_too_large])
    width = IntegerField(validators=[Optional()])
    grid = RadioField(_l("所在网格"), [Optional()])
    off = SubmitField(_l("从地图上移除"))

    def shown_size(self) -> int:
        width = self.width.data or request.args.get("width", type=int)
        return width if width in SIZES else SIZES[0]

    def says_something(self) -> bool:
        """Return whether a click, grid or removal was submitted; if not, add a form error."""
        pressed = self.x.data is not None and self.y.data is not None
        if self.off.data or pressed or self.grid.data:
            return True
        self.grid.errors = [_("请选择网格，或在地图上点选位置。")]
        return False

    def where(self, to: Projection) -> Location:
        """Return the submitted location, converting a click from pixels to coordinates."""
        if self.off.data:
            return Location()
        if self.x.data is not None and self.y.data is not None:
            per_pixel = to.width / self.shown_size()
            return Location(to.position((self.x.data + 0.5) * per_pixel, (self.y.data + 0.5) * per_pixel))
        return Location(grid=self.grid.data or "")
