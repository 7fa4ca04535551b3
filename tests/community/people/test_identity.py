"""Detecting and merging duplicate people."""

from __future__ import annotations

from typing import NamedTuple

import pytest

from micro_projects.community.people import actions
from micro_projects.community.people.identity import match_people, person_for
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


class Identity(NamedTuple):
    name: str
    national_id: str = ""
    phone: str = ""


@pytest.fixture
def known(inside):
    with begin_write() as at:
        numbered = actions.add_person(CLOCK_ACTOR, "何一", at, national_id="NEW0000001", phone="13800000051")
        phoned = actions.add_person(CLOCK_ACTOR, "何二", at, phone="13800000052")
        for name in ("何三", "何三"):
            actions.add_person(CLOCK_ACTOR, name, at, phone="13800000053")
    return numbered.id, phoned.id


def test_people_are_matched_by_id_number_or_by_name_and_phone(known):
    numbered, phoned = known
    assert match_people([]) == []
    assert match_people(
        [
            Identity("何壹", "new0000001"),
            Identity("何一", phone="138 0000 0051"),
            Identity("何 二", phone="+86 138-0000-0052"),
            Identity("何二", "NEW0000002", "13800000052"),  # the number is new, nobody else's is known
            Identity("何一", "NEW0000009", "13800000051"),  # two numbers: two people
            Identity("何二", phone="13800000051"),
            Identity("何三", phone="13800000053"),  # two it could be: nobody
            Identity("何四"),
        ]
    ) == [numbered, numbered, phoned, phoned, None, None, None, None]


def test_appointment_does_not_duplicate_person(known):
    numbered, _ = known
    with begin_write() as at:
        assert person_for(CLOCK_ACTOR, Identity("何一", "NEW0000001"), at, in_full=True) == numbered
        new = person_for(CLOCK_ACTOR, Identity("何五", "NEW0000005"), at, in_full=True)
        assert person_for(CLOCK_ACTOR, Identity("何五", "NEW0000005"), at) == new
    db.session.expire_all()
    assert db.session.get_one(actions.Person, numbered).public_name == "何一"


def test_duplicate_person_is_reported_and_merged(inside, founded, clock):
    from micro_projects.community.people import integrity, merge_actions, queries
    from micro_projects.kernel.refusal import Refused

    assert list(integrity.one_person_each()) == []
    with begin_write() as at:
        official = actions.add_person(CLOCK_ACTOR, "何一", at, in_full=True, phone="13800000051")
        actions.add_role_holding(CLOCK_ACTOR, founded.community, official.id, "worker", at.date(), None, at)
        listed = actions.add_person(CLOCK_ACTOR, "何一", at, national_id="NEW0000001", phone="13800000051")
        actions.enrol(founded.community, None, listed.id, "9-901", at)
        cousin = actions.add_person(CLOCK_ACTOR, "何二", at, national_id="NEW0000002", phone="13800000051")
    (finding,) = integrity.one_person_each()
    assert official.token in str(finding)
    assert listed.token in str(finding)
    assert cousin.token not in str(finding)
    with pytest.raises(Refused, match="double_has_acted"), begin_write() as at:
        merge_actions.join(CLOCK_ACTOR, listed, official, at)
    with begin_write() as at:
        merge_actions.join(CLOCK_ACTOR, official, listed, at)
    assert list(integrity.one_person_each()) == []
    assert queries.person_with("national_id", "NEW0000001") == official.id
    assert queries.entry_of(listed.id) is None
    assert queries.entry_of(official.id).household == "9-901"
    assert list(integrity.check_transition_roles()) == []


@pytest.mark.parametrize("code", ["-Ex0a9Qk2mT_c7Zb", "-hx0a9Qk2mT-c7Zb", "--x0a9Qk2mT_c7Zb"])
def test_doctors_merge_command_works_for_triple_registration(inside, code):
    from click.testing import CliRunner

    from micro_projects.cli.main import cli
    from micro_projects.community.people import commands, integrity

    with begin_write() as at:
        for number in range(3):
            actions.add_person(CLOCK_ACTOR, "何一", at, phone="13800000051").token = f"{code[:-1]}{number}"
    (finding,) = integrity.one_person_each()
    for command in finding.what.split(": ")[1].split("; "):
        args = command.removeprefix("micro-projects people ").split()
        answer = CliRunner().invoke(commands.people, args, **cli.context_settings)
        assert (answer.exit_code, answer.output) == (0, f"merged {args[2]} into {args[1]}\n")
    assert list(integrity.one_person_each()) == []
