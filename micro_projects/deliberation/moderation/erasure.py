"""Erase an erased person's drafts, and the originals of their redacted posts."""

from __future__ import annotations

from sqlalchemy import String, cast, select, tuple_, update

from micro_projects.community.people.data_retention.rules import ERASED
from micro_projects.db import user_text
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.disclosure.masks.models import Mask
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, ProposalDraft
lazy from micro_projects.disclosure.masks.erasure import erase_originals


def erase_writing(person_id: int) -> None:
    proposal_ids = select(Proposal.id).where(Proposal.author_id == person_id)
    texts = dict.fromkeys(user_text.list_columns(ProposalDraft.__tablename__), ERASED)
    db.session.execute(update(ProposalDraft).where(ProposalDraft.proposal_id.in_(proposal_ids)).values(texts))
    db.session.execute(
        update(Proposal).filter_by(author_id=person_id, version=0).values(title=ERASED, organisation="")
    )
    hidden = (
        select(Mask.table_name, Mask.row_key)
        .join(ModerationReview, ModerationReview.token == Mask.cause)
        .where(ModerationReview.author_id == person_id)
        .correlate(None)
    )
    is_own_proposal = Mask.row_key.in_(proposal_ids.with_only_columns(cast(Proposal.id, String)))
    erase_originals(
        tuple_(Mask.table_name, Mask.row_key).in_(hidden)
        | ((Mask.table_name == "proposal") & is_own_proposal)
    )
