"""Whatever address a channel needs is somebody's own data."""

from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.joining_actions import MOVED
from micro_projects.community.people.own_data.rules import CONTACTS
from micro_projects.front.own_data import SECRETS


def test_its_owner_sees_it_can_erase_it_and_keeps_it_when_two_registrations_are_joined() -> None:
    assert {*ADDRESSES.values()} <= {*SECRETS} & {*CONTACTS} & {*MOVED}
