"""A list without headings is read line by line, and nothing unclear is guessed."""

import pytest

from micro_projects.cli.validate_import import ValidationOptions, validate_file
from micro_projects.community.people.roll.address_rules import Address
from micro_projects.community.people.roll.list_reader import Household, ListReader, People, Source
from micro_projects.community.people.roll.name_rules import read_names
from micro_projects.community.people.roll.typed_list import read_typed_list
from micro_projects.tables import Choices

PHONE = "13800000011"


def read_second_line(line):
    parsed = read_typed_list(f"孙丽 5栋101\n{line}")
    people = ["{name} {household} {phone}".format_map(row.cells).strip() for row in parsed.rows[1:]]
    return people, parsed.faults


@pytest.mark.parametrize(
    ("line", "people"),
    [
        *((f"赵德福{gap}2栋202", ["赵德福 2栋202"]) for gap in ("", *" \t,，、:：-—　", " - ")),
        *(
            (f"{start}赵德福 2栋202", ["赵德福 2栋202"])
            for start in ("2.", "2、", "（2）", "2 ", "2\t", "2-")
        ),
        ("2.2栋202 赵德福", ["赵德福 2栋202"]),
        ("2 2栋202赵德福", ["赵德福 2栋202"]),
        ('"赵德福","2栋202"', ["赵德福 2栋202"]),
        ("202 赵德福", ["赵德福 202"]),
        ("韩 梅 3栋101", ["韩梅 3栋101"]),
        ("朱丽华四栋301", ["朱丽华 四栋301"]),
        ("王国栋 十二号楼 2单元 301室", ["王国栋 十二号楼2单元301室"]),
        ("韩梅（户主） 阳光花园A座301", ["韩梅 阳光花园A座301"]),
        ("Mary Smith 6-1-302", ["Mary Smith 6-1-302"]),
        (f"韩梅-3-101-{PHONE}", [f"韩梅 3-101 {PHONE}"]),
        (f"韩梅3栋101{PHONE}", [f"韩梅 3栋101 {PHONE}"]),
        ("138 0000 0011 3栋101 韩梅", [f"韩梅 3栋101 {PHONE}"]),
        (f"姓名：韩梅 房号：3栋101 电话：{PHONE}", [f"韩梅 3栋101 {PHONE}"]),
        ("3栋101：韩梅 李雷", ["韩梅 3栋101", "李雷 3栋101"]),
        ("韩梅、聂小倩3栋101", ["韩梅 3栋101", "聂小倩 3栋101"]),
        ("3.", []),
        ("韩梅 3 101", ["韩梅 3-101"]),
        ("201 3栋 韩梅", ["韩梅 201-3栋"]),
        (f"韩梅 李雷 3栋101 {PHONE}", ["韩梅 3栋101", "李雷 3栋101"]),
        ("3栋101 韩梅 102 李雷", ["韩梅 3栋101", "李雷 3栋102"]),
        ("韩梅 128弄6号302室", ["韩梅 128弄6号302室"]),
        ("韩梅 下沙村三巷5号201", ["韩梅 下沙村三巷5号201"]),
        ("韩梅 6栋2单元3楼东户", ["韩梅 6栋2单元3楼东户"]),
        ("万科城6栋302 韩梅", ["韩梅 万科城6栋302"]),
        ("张杨子涵 6栋302", ["张杨子涵 6栋302"]),
        (f"阿依古丽•买买提 6栋303 \u202d{PHONE}\u202c", [f"阿依古丽•买买提 6栋303 {PHONE}"]),
    ],
)
def test_line_is_read_whatever_its_order_and_separators(line, people):
    assert read_second_line(line) == (people, [])


@pytest.mark.parametrize(
    "line",
    [
        "韩梅",
        "韩梅 3栋101 4栋202",
        "韩梅 3栋101 1380000001",
    ],
)
def test_unclear_line_is_named_by_its_number_and_text(line):
    people, faults = read_second_line(line)
    assert people == []
    assert [(fault.line, fault.facts["typed"]) for fault in faults] == [(2, line)]


def test_titles_and_names_to_check_are_noted():
    parsed = read_typed_list("#接龙\n请大家按 姓名 房号 接龙\n例 张三 1栋101\n1. 孙丽、李雷 5栋101")
    assert [note.facts.get("line") for note in parsed.notes] == [1, 2, 3, None]
    assert parsed.notes[-1].facts["items"] == "5栋101 孙丽、李雷"


@pytest.mark.parametrize(("line", "word"), [("韩梅李雷3栋101", "韩梅李雷"), ("王小三六栋302", "王小三六栋")])
def test_word_that_may_be_several_names_is_asked_about(line, word):
    people, faults = read_second_line(line)
    assert (people, [(fault.line, fault.facts["typed"]) for fault in faults]) == ([], [(2, word)])


def test_flat_without_a_name_is_counted_as_vacant():
    parsed = read_typed_list("孙丽 5栋101\n3栋101")
    assert [note.facts for note in parsed.notes] == [{"count": 1, "items": "3栋101"}]


def test_first_resident_without_a_flat_is_no_title():
    assert [fault.line for fault in read_typed_list("聂小倩\n孙丽 5栋101").faults] == [1]


@pytest.mark.parametrize(
    "text", ["名单\n姓名,户号\n孙丽,H1", "姓名 房号\n孙丽 101", "孙丽,101,45\n李雷,102,47"]
)
def test_tables_are_left_to_the_table_reader(text):
    assert read_typed_list(text) is None


@pytest.mark.parametrize("text", ["孙丽5栋101", "姓名,房号\n孙丽,5栋101"])
def test_read_command_takes_a_list_without_id_numbers(text):
    result = validate_file("roll", text.encode("gb18030"), ValidationOptions(without_ids=True))
    assert [(row["姓名"], row["户号"]) for row in result.rows] == [("孙丽", "5栋101")]
    assert result.faults == []


def test_relation_between_two_names_lists_both():
    assert read_second_line("302 邓超华和老伴许金花") == (["邓超华 302", "许金花 302"], [])


def choose(text, *wanted):
    """Answer each question with the option whose wording or names are as wanted, and return who is listed."""
    answers = {}
    while (parsed := read_typed_list(text, Choices(meanings={"same_as": answers}))).questions:
        question = parsed.questions[0]
        answers[question.key] = next(
            key for key, note in question.options.items() if note.facts.get("names", note.why) in wanted
        )
    return ["{name} {household}".format_map(row.cells) for row in parsed.rows]


def test_first_number_may_be_another_flat():
    listed = choose("101\t汪洋\n102、103\t田野", "同一户的另一个房号", "都按第一个房号列入")
    assert listed == ["汪洋 101", "田野 102"]


@pytest.mark.parametrize("remark", ["房子卖了，新业主潘岳", "已过户给潘岳"])
def test_buyer_named_in_a_remark_is_offered(remark):
    def read(answers):
        reader = ListReader(Choices(meanings={"same_as": answers}))
        reader.households.append(
            Household(Source(1), Address(), "18栋201", [People(read_names("阎红"))], [remark])
        )
        return reader.finish({})

    (question,) = read({}).questions
    (key,) = (key for key, note in question.options.items() if note.facts.get("names") == "潘岳")
    assert [row.cells["name"] for row in read({question.key: key}).rows] == ["潘岳"]
