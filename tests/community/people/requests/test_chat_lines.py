"""A 接龙 is read as WeChat writes it: nicknames first, families on one line, and remarks."""

import pytest

from micro_projects.community.people.invitations.rules import combine_flat
from micro_projects.community.people.requests import join_rules
from micro_projects.community.people.requests.sender_rules import Directory, Sender
from micro_projects.kernel.refusal import Refused

ROLL = Directory(
    [
        ("曹颖", "6栋1单元102"),
        ("马强", "6栋1单元102"),
        ("曹颖华", "7栋1单元102"),
        ("张明", "5栋2单元101"),
        ("何苗", "1栋2单元203"),
        ("欧阳青青", "A座1203"),
    ]
)


def read_sender(text):
    *_, line = (line for line in join_rules.read_chat(text) if line.number == "481167")
    return ROLL.read_sender(line.words, "曹颖", "6栋1单元102")


@pytest.mark.parametrize(
    "text",
    [
        "12. 曹颖 6栋102 核对号 481167",
        "3、曹 穎，六号楼102室 核對號：481 167",
        "1 曹颖, 6-102, check number 481167",
        "2. 幸福花开 曹颖 6栋1单元102 核对号 481167",
        "2. 6-102曹颖 曹颖 6栋102 核对号 481167[强][强]",
        "2. 曹颖曹颖 6栋102 核对号481167谢谢",
        "2. Amy曹颖 6栋102 核对号 481167",
        "2. 6栋102室曹颖 481167",
        "2. 曹颖核对号481167",
        "2. 6-1-102马强 帮我老婆发 曹颖 6栋102 核对号 481167",
        "2. 🌸小颖1203 13800001111 曹颖 6栋102 核对号 481167 @张明 麻烦了",
        "2. 2008 曹颖 6栋102481167",
        "2. 老曹\n曹颖 6栋102\n核对号 481167",
        "2. 马强 6栋102 核对号 012345 曹颖 6栋102 核对号 481167",
        "2. 曹颖 6栋102 核对号 481167 张明 5栋101 核对号 012345",
        "1. 张明 5栋101 核对号 012345 2. 曹颖 6栋102 核对号 481167",
        "2. 曹颖 6栋120 核对号 \u200b481167",
    ],
)
def test_nickname_family_and_remarks_are_normal(text):
    assert read_sender(text) == Sender()


@pytest.mark.parametrize(
    ("text", "other_home"),
    [
        ("2. 张明 曹颖 6栋102 核对号 481167", "张明 5栋2单元101"),
        ("2. 物业小張明天见 曹颖 481167", "张明 5栋2单元101"),
        ("2. 5-101阿明 曹颖 6栋102 核对号 481167", "5栋2单元101"),
        ("2. 阿明5#2-101 曹颖 6栋102 核对号 481167", "5栋2单元101"),
        ("2. 五栋101 曹颖 6栋102 核对号 481167", "5栋2单元101"),
        ("2. a1203 曹颖 6栋102 核对号 481167", "A座1203"),
        ("2. 曹颖 6栋102 核对号 481167（欧阳青青代发）", "欧阳青青 A座1203"),
        ("2. 张明 5栋101 核对号 012345 曹颖 6栋102 核对号 481167", "张明 5栋2单元101"),
        ("何苗：\n曹颖 6栋102 核对号 481167", "何苗 1栋2单元203"),
    ],
)
def test_another_listed_flat_or_its_resident_is_found(text, other_home):
    assert read_sender(text) == Sender(other_home=other_home)


@pytest.mark.parametrize("text", ["2. 阿颖 核对号 481167", "2. 曹颖华 481167", "2. 曹影 6栋102 481167"])
def test_line_without_the_whole_name_does_not_give_it(text):
    assert not read_sender(text).gives_name


@pytest.mark.parametrize(
    ("pasted", "numbers"),
    [
        ("1. 老张880315 张建国 6栋302 核对号 015338", ["015338"]),
        ("１．刘芳 ６栋３０２ 核对号 ０１２３４５", ["012345"]),
        ("012 345", ["012345"]),
        ("#接龙\n11. 韩 梅 6栋302 481 167\n12. 收到", ["481167", ""]),
        ("刘芳 012345 13800000000", ["012345"]),
        (
            "#接龙\n打开 https://a.example/join?place=440304\n例 张三 111111\n\n1. QQ222222 刘芳 012345",
            ["111111", "222222", "012345"],
        ),
        ("1. 刘芳 012345\n1. 刘芳 012345", ["012345"]),
        (f"1. {'很长的昵称' * 100} 刘芳 012345", ["012345"]),
    ],
)
def test_every_check_number_is_read_as_people_type_it(pasted, numbers):
    assert [line.number for line in join_rules.read_chat(pasted)] == numbers


def test_too_many_numbers_on_one_line_are_refused():
    with pytest.raises(Refused) as refused:
        join_rules.read_chat(" ".join(str(100_000 + step) for step in range(join_rules.MOST_LINES + 1)))
    assert refused.value.refusal is join_rules.TOO_MANY_LINES


@pytest.mark.parametrize(
    ("building", "typed", "flat"),
    [
        ("3栋2单元", "502", "3栋2单元502"),
        ("3栋2单元", "3栋502", "3栋2单元502"),
        ("3栋2单元", "2单元502室", "3栋2单元502室"),
        ("3栋", "2单元502", "3栋2单元502"),
        ("3栋", "5楼2号", "3栋5楼2号"),
        ("3栋", "4栋502", "4栋502"),
        ("", "后街12号", "后街12号"),
    ],
)
def test_door_is_joined_to_the_chosen_building_once(building, typed, flat):
    assert combine_flat(building, typed) == flat
