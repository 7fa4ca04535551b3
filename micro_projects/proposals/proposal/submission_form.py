"""The proposal form with photos and a map position, and what its buttons do once the text is saved."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, IntegerField, SelectField, SelectMultipleField
from wtforms.fields import SelectChoice
from wtforms.validators import Optional
from wtforms.widgets import HiddenInput

from micro_projects.community.files.photos_field import PhotosField
from micro_projects.community.places import map_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.locations.actions import set_point
from micro_projects.proposals.locations.rules import OFF_MAP, Location
from micro_projects.proposals.photos import rules as photo_rules
from micro_projects.proposals.photos.actions import add_photo
from micro_projects.proposals.proposal import actions
from micro_projects.proposals.proposal.forms import DraftForm
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.similar import queries as similar_queries
from micro_projects.web.converters import discard_if_too_large
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import ValidationError


class ProposalForm(DraftForm):
    """Everything about a proposal on one page. `x` and `y` are a point in the map drawing."""

    by_committee = BooleanField(
        _l("以居委会名义提出"),
        description=_l(
            "提案将公开标明“居委会提案”，无须附议。执笔人视同提案人，须回避，不得经办该项目的签约、验收和付款。"
        ),
    )
    photos = PhotosField(_l("照片"), limit=photo_rules.MOST)
    grid = SelectField(_l("所在网格"), choices=[], default="")
    x = IntegerField(validators=[Optional()], filters=[discard_if_too_large], widget=HiddenInput())
    y = IntegerField(validators=[Optional()], filters=[discard_if_too_large], widget=HiddenInput())
    seen = SelectMultipleField(choices=[], validate_choice=False)
    """The URLs of the similar proposals that were shown while the author typed."""

    def __init__(self, place_id: int, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.map = map_queries.in_force(place_id)
        grids = self.map.grids if self.map else {}
        self.grid.choices = [
            SelectChoice("", _("不指定网格")),
            *(SelectChoice(code, grid.said()) for code, grid in grids.items()),
        ]

    def get_position(self) -> Location:
        """Return the marked point or, failing that, the chosen grid."""
        if self.map and self.x.data is not None and self.y.data is not None:
            return Location(self.map.drawing.to.position(self.x.data, self.y.data))
        return Location(grid=self.grid.data or "")

    def validate_grid(self, _field: SelectField) -> None:
        position = self.get_position().at
        if self.map and position and not self.map.map.extent.holds(*position):
            self.x.data = self.y.data = self.x.raw_data = self.y.raw_data = None
            raise ValidationError(format_refusal(Refused(OFF_MAP)))


def finish_draft(by: Actor, proposal: Proposal, form: ProposalForm, now: datetime) -> str:
    """Attach the form's photos and position to a saved draft, submit it if asked, and return the next URL."""
    for upload in form.photos.uploads:
        add_photo(by, proposal, upload.photo, proposal.title, now)
    if (position := form.get_position()) != Location():
        set_point(by, proposal, position, now)
    if not (form.send.data or form.go_on.data):
        return url_for("proposals.proposal", code=proposal.code)
    actions.show_similar(by, proposal, now)
    if form.go_on.data or _needs_confirmation(proposal, form):
        return url_for("proposals.submitting", code=proposal.code)
    actions.submit(by, proposal, now, may_wait=True)
    return url_for("proposals.receipt", code=proposal.code)


def _needs_confirmation(proposal: Proposal, form: ProposalForm) -> bool:
    """Return whether a similar proposal was not shown yet (P2), or is the author's own and so perhaps a repeat."""
    text = form.words()
    return any(
        similar.author_id == proposal.author_id
        or url_for("proposals.proposal", code=similar.code) not in (form.seen.data or ())
        for similar in similar_queries.similar(proposal.place_id, text.title, text.problem, but=proposal.id)
    )
