import pytest
from werkzeug.datastructures import MultiDict

from micro_projects.tables import Choices, Column, Table, cell_types, read
from micro_projects.tables.row_kinds import COUNT, LEAVE_OUT, sort_rows
from micro_projects.tables.workbook import pasted
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import note
from micro_projects.web.import_memory import load_choices, remember_choices
from micro_projects.web.import_questions import build_column_questions

PEOPLE = "姓名,人员类型\n骆建新,业主\n毕小飞(快递),访客\n蒋大勇,保姆\n童慧,同上\n祝长林,\n"


def declare(**options):
    kind = sort_rows("业主 家属", "访客", **options)
    return Table((Column("name", "姓名", cell_types.NAME, required=True), Column("kind", "人员类型", kind)))


def list_names(parsed):
    return [row.cells["name"] for row in parsed.rows]


def test_known_kind_is_left_out_whatever_else_its_row_holds():
    parsed = read(pasted(PEOPLE), declare())
    assert [(row.line, row.value) for row in parsed.left_out] == [(3, "访客")]
    assert list_names(parsed) == ["骆建新", "祝长林"]
    assert [(fault.line, fault.value) for fault in parsed.faults] == [(4, "保姆"), (5, "保姆")]


@pytest.mark.parametrize(("answer", "added"), [(COUNT, ["蒋大勇", "童慧"]), (LEAVE_OUT, [])])
def test_one_answer_settles_every_row_of_a_kind(answer, added):
    parsed = read(pasted(PEOPLE), declare(), Choices(meanings={"kind": {"保姆": answer}}))
    assert (list_names(parsed), parsed.faults) == (["骆建新", *added, "祝长林"], [])


def test_empty_cell_can_be_a_question_unless_the_whole_column_is_empty():
    table = declare(asks_blank=True)
    assert read(pasted(PEOPLE), table).faults[-1].line == 6
    assert not read(pasted("姓名,人员类型\n祝长林,\n"), table).faults


@pytest.mark.founded
def test_unknown_kind_is_asked_once_and_remembered(app):
    table = declare()
    with app.test_request_context():
        asked = build_column_questions(table, read(pasted(PEOPLE), table), {})
        assert [(question.value, question.answer) for question in asked.values] == [
            ("保姆", ""),
            ("访客", LEAVE_OUT),
        ]
    answer = [("value_column", "kind"), ("value_from", "保姆"), ("value_to", LEAVE_OUT)]
    with app.test_request_context(method="POST", data=MultiDict([*asked.list_fields(), *answer])):
        remember_choices(table, read_column_choices(table))
        parsed = read(pasted(PEOPLE), table, Choices(remembered=load_choices(table)))
        assert not parsed.faults
        assert "第 4、5 行的“人员类型”为“保姆”，未计入。" in map(note, parsed.notes)
