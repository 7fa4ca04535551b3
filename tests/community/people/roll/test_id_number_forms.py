"""The 15- and 18-digit forms of an ID number are one number, however it was stored."""

from io import BytesIO

import pytest
from click.testing import CliRunner

from builders import counter
from micro_projects.community.people import actions, commands, integrity, queries
from micro_projects.community.people.roll import file_parser, search
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
LONG = "990101196003050010"
SHORT = "990101600305001"


def store_as_typed(community_id, number):
    """Enrol somebody as earlier releases did, and return their id."""
    with begin_write() as at:
        person_id = actions.add_person(CLOCK_ACTOR, "林测一", at, national_id=number).id
        actions.enrol(community_id, None, person_id, "1-101", at)
    return person_id


def test_file_with_both_forms_repeats_a_number(inside):
    data = f"姓名,证件号码,户号\n林测一,{LONG},1-101\n林测一,{SHORT},1-101\n".encode()
    (fault,) = file_parser.read(place_queries.community("FT-LH"), data, now()).faults
    assert (fault.line, fault.facts) == (3, {"other": 2})


@pytest.mark.each_database
@pytest.mark.parametrize(("stored", "typed"), [(SHORT, LONG), (LONG, SHORT)])
def test_either_form_finds_the_other(inside, visits, founded, stored, typed):
    person_id = store_as_typed(founded.community, stored)
    assert queries.person_with("national_id", typed) == person_id
    assert queries.find_by_national_ids([typed]) == {typed: person_id}
    assert search.by_number(founded.community, typed).person_id == person_id

    file = BytesIO(f"姓名,证件号码,户号\n林测壹,{typed},9-909\n".encode()), "roll.csv"
    preview = visits.presses("worker1", "/c/FT-LH/roll/import", "/import", file=file)
    visits.presses("worker1", preview, "/confirm")
    counter.refresh_session()
    assert queries.entry_of(person_id).household == "9-909"
    assert queries.secret(person_id, "national_id") == "196003050010"


def test_doctor_finds_a_person_stored_under_both_forms(inside, founded):
    store_as_typed(founded.community, SHORT)
    store_as_typed(founded.community, LONG)
    (finding,) = integrity.one_person_each()
    assert "15- and 18-digit" in finding.what


def test_command_reads_a_roll_whose_only_address_is_the_current_one(inside, tmp_path):
    file = tmp_path / "roll.csv"
    file.write_text(f"姓名,身份证号,现住址\n林测一,{LONG},1栋101\n", encoding="utf-8")
    result = CliRunner().invoke(commands.import_roll, [str(file), "--community", "FT-LH"])
    assert result.exit_code == 0, result.output
    assert queries.entry_of(queries.person_with("national_id", LONG)).household == "1栋101"
