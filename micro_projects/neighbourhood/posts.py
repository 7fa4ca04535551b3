"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.deliberation.moderation.post_sources import (
    in_record,
    select_last_act,
)
from micro_projects.deliberation.moderation.rules import COUNTED_KINDS
from micro_projects.disclosure.redactions.redacted_columns import (
    select_by_id,
)
from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.exchange.models import Need, NeedTurn, Partner, PartnerOffer
from micro_projects.neighbourhood.exchange.rules import PUBLIC
from micro_projects.neighbourhood.service_requests.models import ServiceRequestEvent
from micro_projects.neighbourhood.service_requests.pages import SAYS

_event = ServiceRequestEvent
_events = ("matter", _event.id, _event.matter_id, _event.by_id, [_event.text], _event.shown_at.is_not(None))

SOURCES = {
    "matter": in_record(COUNTED_KINDS["matter"], *_events, _event.act.in_(SAYS)),
    "matter_reply": in_record(N_("诉求办理说明"), *_events, _event.act.not_in(SAYS)),
    # A worker writes the public title; the resident's own words are private.
    "need": in_record(
        N_("邻里需求"),
        "need",
        Need.id,
        Need.id,
        select_last_act(AuditEntry.person_id, "need.list"),
        [Need.title],
        Need.state.in_(PUBLIC),
    ),
    "need_note": in_record(
        N_("需求办理说明"),
        "need",
        NeedTurn.id,
        NeedTurn.need_id,
        select_by_id(Partner.person_id, NeedTurn.partner_id),
        [NeedTurn.text],
        select_by_id(Need.state, NeedTurn.need_id).in_(PUBLIC),
    ),
    "partner": in_record(
        N_("共建协议"),
        "partner",
        Partner.id,
        Partner.id,
        Partner.person_id,
        [Partner.name, Partner.terms, Partner.contact],
        Partner.signed_at.is_not(None),
    ),
    "partner_offer": in_record(
        N_("共建单位的资源"),
        "partner",
        PartnerOffer.id,
        PartnerOffer.partner_id,
        select_by_id(Partner.person_id, PartnerOffer.partner_id),
        [PartnerOffer.text],
        PartnerOffer.withdrawn_at.is_(None),
    ),
}
