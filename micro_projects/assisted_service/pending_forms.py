"""What a visitor writes on the joining form, besides their name and flat."""

from __future__ import annotations

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import HiddenField, StringField, TextAreaField

from micro_projects.deliberation.discussion.comments.rules import LONGEST
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS
from micro_projects.proposals.similar import queries as similar_queries
from micro_projects.web.forms import Form, ValidationError, at_most, reject_personal_numbers, required


class PendingComment(Form):
    """A comment that waits for its author's application."""

    text = TextAreaField(
        _l("发言内容"),
        [required(_l("请填写内容，一两句话即可。")), at_most(LONGEST), reject_personal_numbers],
        render_kw={"rows": 3},
    )


class PendingProposal(Form):
    """The fields that a proposal needs; staff fill in its category and estimate."""

    seen = HiddenField()
    """The codes of the similar proposals that the author was shown."""

    def __init__(self, place_id: int) -> None:
        """Build the form for a community."""
        super().__init__()
        self.place_id = place_id

    def validate_title(self, title: StringField) -> None:
        """Name similar proposals once before this one is accepted (P2)."""
        similar = similar_queries.similar(self.place_id, title.data or "", self["problem"].data or "")
        codes = " ".join(proposal.code for proposal in similar)
        if similar and codes != self.seen.data:
            self.seen.data = codes
            titles = _("；").join(proposal.title for proposal in similar)
            raise ValidationError(_("已有相似的提案：%(titles)s。如仍要提出，请再次提交。", titles=titles))


for _name, _spec in FIELD_SPECS.items():
    if _spec.needed:
        _field = (TextAreaField if _spec.prose else StringField)(
            _l(_spec.label),
            [required(), at_most(_spec.most), reject_personal_numbers],
            description=_l(_spec.hint) if _spec.hint else "",
            render_kw={"rows": 3} if _spec.prose else None,
        )
        setattr(PendingProposal, _name, _field)
