"""Declarations of the hooks and events for people and accounts."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select

from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.requests.join_models import PendingAction
from micro_projects.community.places.models import Place
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook
from micro_projects.web.forms import Form
from micro_projects.web.i18n.messages import Sentence


class Outgoing(NamedTuple):
    """An activation and its plaintext code, which the sender must store encrypted until it is sent."""

    activation: Activation
    code: str


class Intent(NamedTuple):
    """What a visitor came to do, offered on the joining form."""

    kind: str
    place_id: int
    subject_id: int
    version: int
    heading: str
    url: str
    """The page to return to."""
    due_at: datetime | None
    """When its period ends."""
    form: Form
    """What the visitor must write for it."""


@Hook
def describe_intent(kind: str, code: str, now: datetime, /) -> Intent | None:
    """Return what a visitor can do about the record or community with this code; None if it is not possible now."""


@Hook
def name_pending_action(pending: PendingAction, /) -> str:
    """Return what waits for an application, in a few words for its applicant."""


@Hook
def carry_out_intent(by: Actor, pending: PendingAction, words: Mapping[str, str], now: datetime, /) -> bool:
    """Take a confirmed applicant's pending action and return whether it worked; if not, tell them."""


@Hook
def send_activation_codes(codes: Sequence[Outgoing], now: datetime, /, *, waited_for: bool) -> None:
    """Delivery avoids the night unless the recipient is waiting for the code."""


@Hook
def send_phone_code(person_id: int, phone: str, code: str, valid_until: datetime, now: datetime, /) -> None:
    """Send the SMS code that confirms a new phone number."""


@Hook
def send_sign_in_code(person_id: int, phone: str, code: str, valid_until: datetime, now: datetime, /) -> None:
    """Send the SMS code with which a person signs in."""


@Event
def notify_people(
    person_ids: Iterable[int | None], message: Sentence, url: str, now: datetime, /, *, at_once: bool = False
) -> None:
    """Notify people of something that concerns their account."""


@Event
def inbox_unreachable(person_id: int, now: datetime, /) -> None:
    """A person who may have been told of a loss of office or of their roll entry cannot sign in to read it."""


@Event
def roll_created(place: Place, added: int, now: datetime, /) -> None:
    """Announce that an import changed who is on a community's roll, with `added` new residents."""


@Event
def roll_grown(place: Place, issuer_id: int, way: str, added: int, now: datetime, /) -> None:
    """A member of staff, or their invitation, put residents on a roll. `way` is a key of `rules.ROLL_WAYS`."""


@Event
def role_granted(holding: RoleHolding, now: datetime, /) -> None:
    """A person was given a role."""


@Event
def substitute_named(holding: RoleHolding, cause: str, by: Actor, now: datetime, /) -> None:
    """A role was lent to a substitute. It follows `role_granted`."""


@Event
def role_ended(holding: RoleHolding, now: datetime, /) -> None:
    """A person's role was ended."""


@Event
def resident_corrected(person_id: int, now: datetime, /) -> None:
    """A worker corrected a resident's entry on the roll."""


@Event
def password_reset(person_id: int, place: Place, now: datetime, /) -> None:
    """A person's password was set by somebody else."""


@Event
def extend_sign_in_query(person_id: Any, /) -> Select[*tuple[Any, ...]]:
    """Return rows to add to the UNION that loads the signed-in user. `person_id` is a bound parameter."""


@Event
def check_anonymous_activity(person_id: int, /) -> bool:
    """Return whether a person did something that the audit trail does not attribute; if so, they cannot be merged."""


@Hook
def settle_policy(actor: Actor, shown: str | None, now: datetime, /) -> bool:
    """Record acceptance of the privacy notice and terms at sign-in; return whether to ask for it afterwards.

    `shown` is the version on the form: "" if the person signed in on another site, None if a post named none.
    """


@Event
def suggest_start_page(actor: Actor, /) -> str:
    """Return the URL to open after signing in, or an empty string for the default."""


@Hook
def list_voting_units(place_id: int, /) -> set[str]:
    """Return the `unit` of each of a community's open batches in which residents vote."""


@Hook
def check_vote_under_way(place_id: int, /) -> bool:
    """Return whether a community has a voting round that is frozen or open."""


@Event
def list_frozen_roll_entries(person_id: int, /) -> dict[str, tuple[int, int, bool, bool]]:
    """Return, by code of each unclosed voting round, the person's (roll entry id, id of the entry they vote under,
    whether the ballot is shared with their household, whether it was cast).
    """


@Event
def residents_moving(place_id: int, entry_ids: Collection[int], /) -> None:
    """These roll entries are about to be given another flat."""


@Event
def personal_data_erased(person_id: int, /) -> None:
    """A person's account was closed, or their data key destroyed."""


@Event
def person_erased(person_id: int, /) -> None:
    """A person's data key was destroyed, so what they wrote or received in private must go too."""


@Event
def account_activated(person_id: int, now: datetime, /) -> None:
    """A person set their password with an activation code."""


@Hook
def select_unactivated_successors(now: datetime, /) -> Select[int]:
    """Select the ids of the newly elected people whose slips only the handover may issue."""
