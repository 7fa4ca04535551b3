"""Every channel's address is treated as personal data."""

from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.data_retention.rules import CONTACTS
from micro_projects.community.people.merge_actions import MOVED
from micro_projects.portal.personal_data import SECRETS


def test_address_is_visible_erasable_and_survives_account_merge() -> None:
    assert {*ADDRESSES.values()} <= {*SECRETS} & {*CONTACTS} & {*MOVED}
