"""Lists as property offices keep them are read without losing or inventing anybody in silence."""

import io
import random
from collections import Counter
from datetime import date

import openpyxl
import pytest
from openpyxl.comments import Comment

from micro_projects.community.people.roll import rules
from micro_projects.community.people.roll.file_parser import read_list, read_table
from micro_projects.tables import Choices, Sheet, Workbook


def read(source, *answers):
    """Read text, or sheets given as text by name, answering the questions in order."""
    choices = Choices()
    for _round in range(2):
        if isinstance(source, str):
            parsed = read_list(source.encode(), choices)
        else:
            sheets = (
                Sheet(name, [row.split(",") for row in text.split("\n")], typed=True)
                for name, text in source.items()
            )
            parsed = read_table(Workbook(tuple(sheets)), choices, needs_id_number=False)
        given = {question.key: answer for question, answer in zip(parsed.questions, answers, strict=False)}
        choices = Choices(meanings={"same_as": given})
    return parsed


def list_adults(parsed):
    adults = (row.cells for row in parsed.rows if not rules.is_child(row, date(2026, 6, 1)))
    return " ".join(f"{cells['household']}{cells['name']}" for cells in adults)


def list_noted(parsed):
    return [note.facts["items"] for note in parsed.notes if "items" in note.facts]


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("房号,业主姓名,共有人\n1-101,刘芳,郭春生\n1-102,,唐丽", "1-101刘芳 1-101郭春生 1-102唐丽"),
        ("房屋坐落,产权人1,产权人2,紧急联系人\n3栋501,刘芳,张明,王强", "3栋501刘芳 3栋501张明"),
        ("房号,业主,,共有人,\n,姓名,电话,姓名,电话\n101,刘芳,,张明,", "101刘芳 101张明"),
        ("房屋,,业主,,紧急联系人,\n楼栋,房号,姓名,电话,姓名,电话\n1栋,101,刘芳,,张明,", "1栋101刘芳"),
        ("序号,房屋,,业主,,备注\n,楼栋,房号,姓名,电话,\n1,1栋,101,刘芳,,自住", "1栋101刘芳"),
        ("房号,原业主,,现业主,\n,姓名,电话,姓名,电话\n101,张明,13800000011,刘芳,13800000012", "101刘芳"),
        ("房号,业主,,子女,\n,姓名,电话,姓名,年龄\n101,刘芳,,张果,6", "101刘芳"),
        ("楼栋,房号,姓名\n1栋,101,刘芳\n,102,张明\n2栋,101,何静", "1栋101刘芳 1栋102张明 2栋101何静"),
        ("楼号,单元号,户号,姓名\n1,1,101,刘芳\n1,2,101,张明", "1栋1单元101刘芳 1栋2单元101张明"),
        ("楼号,房号,姓名\n1,1-101,刘芳\n1,2-101,张明", "1栋1单元101刘芳 1栋2单元101张明"),
        ("期数,楼栋,房号,姓名\n一期,1,101,刘芳\n2,1,101,张明", "一期1栋101刘芳 2期1栋101张明"),
        ("楼栋,楼层,房号,姓名\n1,3,01,刘芳\n1,4,东,张明\n1,5,501,何静", "1栋301刘芳 1栋4层东张明 1栋501何静"),
        ("路名,弄,号,室,产权人\n中山路,128,6,302,刘芳", "中山路128弄6号302刘芳"),
        ("地址,室号,姓名\n长乐路339弄5号,201,刘芳", "长乐路339弄5号201刘芳"),
        ("户号,姓名,现住址\n001,刘芳,柳荫路3栋201", "柳荫路3栋201刘芳"),
        (
            {"表": "2026年度物业费收缴台账（6号楼）\n房号,业主,,房号,业主\n1-101,刘芳,,2-101,张明"},
            "6号楼1单元101刘芳 6号楼2单元101张明",
        ),
        ({"表": "桂花苑业主名单（六号楼）\n房号,姓名\n101,刘芳"}, "六号楼101刘芳"),
        ({"表": "6号楼物业费收缴表（2单元）\n房号,姓名\n101,刘芳"}, "6号楼2单元101刘芳"),
        ({"6栋": "六号楼业主名单\n房号,姓名\n101,刘芳"}, "6栋101刘芳"),
        ({"A区": "一期业主名单\n房号,姓名\n101,刘芳"}, "一期A区101刘芳"),
        ({"1期": "一期业主名单\n房号,姓名\n101,刘芳"}, "1期101刘芳"),
        ({"1栋": "桂花路88号业主名单\n房号,姓名\n101,刘芳"}, "1栋101刘芳"),
        ({"表": "业主名单（桂花路88号）\n房号,姓名\n101,刘芳"}, "101刘芳"),
        (
            {
                "甲": "业主名单（桂花路88号）\n房号,姓名\n101,刘芳",
                "乙": "业主名单（桂花路90号）\n房号,姓名\n101,张明",
            },
            "桂花路88号101刘芳 桂花路90号101张明",
        ),
        (
            "1栋业主名单（桂花路88号）\n101 刘芳\n1栋业主名单（桂花路90号）\n101 张明",
            "桂花路88号1栋101刘芳 桂花路90号1栋101张明",
        ),
        (
            {"表": "业主名单（桂花路88号）\n房号,姓名\n101,刘芳\n业主名单（桂花路90号）,\n101,张明"},
            "桂花路88号101刘芳 桂花路90号101张明",
        ),
        ({"业主名单(6栋)": "楼层,01,02\n2,刘芳,张明"}, "6栋201刘芳 6栋202张明"),
        ("业主名单（1栋）\n101 刘芳\n业主名单（2栋）\n101 张明", "1栋101刘芳 2栋101张明"),
        ("房号,姓名\n1栋,\n101,刘芳\n业主名单（2栋）,\n101,张明", "1栋101刘芳 2栋101张明"),
        ({"表": "1-3栋业主名单（第2期，共3栋）\n房号,姓名\n1-101,刘芳"}, "1-101刘芳"),
        ({"表": "6栋收费情况\n房号,姓名\n6-101,刘芳\n6栋102,张明"}, "6-101刘芳 6栋102张明"),
        ("房号,住户,住户2,共同居住人\n101,刘芳,张明,何静", "101刘芳 101张明 101何静"),
        ("房号,业主,实际居住人\n101,刘芳,刘芳", "101刘芳"),
        ("楼栋/房号,业主/电话\n1栋101,刘芳13800000011", "1栋101刘芳"),
        ("棟,房號,業主姓名\n1,101,劉芳", "1栋101劉芳"),
        ("1栋,\n房号,业主\n101,刘芳\n2栋,\n业主,房号\n张明,101", "1栋101刘芳 2栋101张明"),
        ("房号,姓名\n3幢(老楼),\n101,刘芳\n9栋,楼长：张明\n101,何静", "3幢101刘芳 9栋101何静"),
        ("房号,姓名,年龄\n101,刘芳、张果,60、8", "101刘芳"),
        ("桂花巷\n3号（空）\n5号 刘芳\n6号\n101 张明", "5号刘芳 6号101张明"),
        ("门牌,姓名\n3号,\n5号,刘芳\n6号,\n101,张明", "5号刘芳 6号101张明"),
        ("楼栋,房号,姓名\n1.0,101.0,刘芳", "1栋101刘芳"),
        ({"3号楼": "楼层,01室,02室\n3层,刘芳,空置\n2层,,张明"}, "3号楼301刘芳 3号楼202张明"),
        (
            "楼栋,房号,姓名\n3,3单元101,刘芳\n3,3楼东户,张明\n3,3号,何静",
            "3栋3单元101刘芳 3栋3楼东户张明 3栋3号何静",
        ),
        ("楼栋,房号,姓名\n3,3-01,刘芳\n3,4-01,张明", "3栋3-01刘芳 3栋4-01张明"),
        (
            "房号,姓名,身份证号\n101,刘芳,\n101,张果,999999201906010120\n101,张禾,9999992015********",
            "101刘芳",
        ),
        ("房号,姓名\n1-101,刘芳\n地下车位-801,张明\n1-102,没人住", "1-101刘芳"),
        ({"汇总": "楼栋,总户数,已入住,管家\nA栋,16,14,宋平", "A栋": "房号,姓名\n101,刘芳"}, "A栋101刘芳"),
        ("姓名,住址\n刘芳,下沙村三巷5号201", "下沙村三巷5号201刘芳"),
        ("房号,姓名\n1 1101,刘芳\n11 101,张明", "1-1101刘芳 11-101张明"),
        ("房号,姓名\n【1栋】,\n二单元,\n101,刘芳\n2栋（共24户）,\n101,张明", "1栋二单元101刘芳 2栋101张明"),
        ("1栋：\n101 刘芳 张明\n2栋\n101 何静", "1栋101刘芳 1栋101张明 2栋101何静"),
        ("刘芳 万科城6栋302\n张明 万科城6栋401", "万科城6栋302刘芳 万科城6栋401张明"),
        ("房号：1-101\n业主：刘芳\n房号：1-102\n业主：张明", "1-101刘芳 1-102张明"),
        ("楼栋 房号 姓名\n1栋 101 刘芳\n1栋 102 张明 何静", "1栋101刘芳 1栋102张明 1栋102何静"),
        ("房号,姓名,年龄\n101,刘芳,41\n101,张小明,9\n102,何静,2019.5", "101刘芳"),
        ("序号,房号,姓名,关系\n1,101,刘芳,户主\n,,张明,配偶", "101刘芳 101张明"),
        ("房号,户主,家庭成员,关系,年龄\n101,刘芳,刘芳,本人,41\n101,刘芳,张果,子,9", "101刘芳"),
        (
            {"1栋": "房号,姓名\n101,刘芳", "表2": "2号楼业主名单\n房号,姓名\n101,张明"},
            "1栋101刘芳 2号楼101张明",
        ),
        ({"表": "1单元,,2单元\n房号,姓名,房号,姓名\n101,刘芳,101,张明"}, "1单元101刘芳 2单元101张明"),
        (
            {"5栋": "楼层,01,02\n2,刘芳,张明、何静\n1,空置,马强"},
            "5栋201刘芳 5栋202张明 5栋202何静 5栋102马强",
        ),
    ],
)
def test_list_is_read_without_a_question(source, expected):
    parsed = read(source)
    assert (list_adults(parsed), parsed.faults) == (expected, [])


@pytest.mark.parametrize(
    "cell",
    [
        "刘芳、张明",
        "刘芳/张明",
        "刘芳 张明",
        '"刘芳\n张明"',
        "刘 芳 张 明",
        "业主：刘芳 妻张明",
        "刘芳及张明",
    ],
)
def test_cell_and_typed_line_name_the_same_two_people(cell):
    typed = " ".join(cell.strip('"').split())
    assert (
        list_adults(read(f"房号,姓名\n1-101,{cell}"))
        == list_adults(read(f"1-101 {typed}"))
        == "1-101刘芳 1-101张明"
    )


@pytest.mark.parametrize("cell", ["", "无", "空置", "空 置", "未售", "出租", "物业用房", "柳荫置业有限公司"])
def test_flat_without_a_resident_is_left_out_and_named(cell):
    parsed = read(f"房号,姓名\n101,刘芳\n102,{cell}")
    assert (list_adults(parsed), parsed.faults) == ("101刘芳", [])
    assert list_noted(parsed)[0].startswith("102")


@pytest.mark.parametrize("cells", ["张明（已故）,", "张明,2025年3月去世", "张明,已迁出", "张明(9岁),"])
def test_somebody_marked_as_dead_gone_or_a_child_is_left_out_and_named(cells):
    parsed = read(f"房号,姓名,备注\n101,刘芳,欠费\n102,{cells}")
    assert (list_adults(parsed), list_noted(parsed)) == ("101刘芳", ["102 张明"])


@pytest.mark.parametrize(
    ("source", "certain", "answer", "expected"),
    [
        ("房号,姓名\n101,张超王超刘桂英", "", "1", "101张超 101王超 101刘桂英"),
        ("房号,姓名\n101,联系不上\n102,刘芳", "102刘芳", "no", "102刘芳"),
        ("房号,姓名\n101,刘芳（张明）", "", "1", "101刘芳 101张明"),
        ("房号,姓名,备注\n101,刘芳、张明,丈夫已故", "", "3", "101刘芳"),
        ("房号,业主,租户\n101,刘芳,赵强", "101刘芳", "yes", "101刘芳 101赵强"),
        ("房号,业主,实际居住人\n101,刘芳,赵强\n102,张明,何静", "101刘芳 102张明", "no", "101刘芳 102张明"),
        ("房号,业主,住户\n101,刘芳,赵强", "101刘芳", "yes", "101刘芳 101赵强"),
        ({"表": "6号楼收费情况\n房号,姓名\n2-101,刘芳"}, "", "yes", "6号楼2单元101刘芳"),
        ({"表": "6号楼收费情况\n楼层,01,02\n2,刘芳,张明"}, "", "yes", "6号楼201刘芳 6号楼202张明"),
        ({"5栋": "6号楼业主名单\n房号,姓名\n101,刘芳"}, "", "name", "5栋101刘芳"),
        ({"5栋": "6号楼收费情况\n房号,姓名\n101,刘芳"}, "", "title", "6号楼101刘芳"),
        ({"一期": "二期业主名单\n房号,姓名\n101,刘芳"}, "", "title", "二期101刘芳"),
        ({"5栋": "6号楼住户一览表\n楼层,01,02\n2,刘芳,张明"}, "", "name", "5栋201刘芳 5栋202张明"),
        (
            {
                f"{n}栋": f"1栋业主名单\n房号,姓名\n101,{name}"
                for n, name in enumerate(["刘芳", "张明", "何静"], 1)
            },
            "1栋101刘芳",
            "name",
            "1栋101刘芳 2栋101张明 3栋101何静",
        ),
        ("6号楼的邻居请接龙\n101 刘芳", "", "yes", "6号楼101刘芳"),
        ({"表": "楼号：,6\n房号,姓名\n101,刘芳"}, "", "yes", "6栋101刘芳"),
        ({"表": "填报单位：3栋业委会\n房号,姓名\n2-101,刘芳"}, "", "no", "2-101刘芳"),
        ("房号,姓名\n101,刘芳（曾用名刘小芳）", "", "no", "101刘芳"),
        ("房号,姓名\n101,刘芳 曾用名：刘小芳", "", "no", "101刘芳"),
        ("房号,姓名,备注\n101,刘芳,已故，房屋由女儿冯晓燕继承", "", "2", "101冯晓燕"),
        ("苑别,房号,姓名\n梅,101,刘芳\n兰,101,张明", "", "no", "梅101刘芳 兰101张明"),
        ("1-101 刘芳 全款", "", "no", "1-101刘芳"),
        ("房号,姓名\n101,何春生 高血压\n102,罗夏兰 高血压", "", "no", "101何春生 102罗夏兰"),
        ("房号,姓名\n101,常空\n102,刘芳", "102刘芳", "no", "102刘芳"),
        ("房号,姓名\n101,王强卖", "", "2", "101王强"),
        ("房号,姓名\n101,刘芳 租户：赵强\n102,张明 租户何静", "", "after", "101刘芳 102张明"),
        ("房号,姓名\n101,刘芳、赵强（租）", "", "before", "101刘芳"),
        ("房号,姓名\n6栋301、302,梁秋华、宋冬梅", "", "each", "6栋301梁秋华 6栋302宋冬梅"),
        ("梁秋华 6栋301、302\n宋冬梅 7栋101/102", "", "no", "6栋301梁秋华 7栋101宋冬梅"),
        ("房号,姓名\n1-101(带车位),刘芳", "", "no", "1-101刘芳"),
        ("房号,姓名\n商铺01,刘芳\n商铺02,张明", "", "yes", "商铺01刘芳 商铺02张明"),
        ("3 王芳 201\n4 李明 201", "", "yes", "3-201王芳 4-201李明"),
        ("3 1-201 王芳\n4 1-201 李明", "", "yes", "3-1-201王芳 4-1-201李明"),
        ("6、302 刘芳\n7、302 张明", "", "yes", "6-302刘芳 7-302张明"),
        (
            {"东片": "房号,姓名\n101,刘芳", "西片": "房号,姓名\n101,张明"},
            "",
            "prefix",
            "东片101刘芳 西片101张明",
        ),
        ({"去年": "房号,姓名\n101,刘芳", "今年": "房号,姓名\n101,张明"}, "", "2", "101张明"),
    ],
)
def test_doubt_is_one_question_and_its_rows_wait_for_the_answer(source, certain, answer, expected):
    parsed = read(source)
    assert (list_adults(parsed), len(parsed.questions), bool(parsed.faults)) == (certain, 1, True)
    answered = read(source, answer)
    assert (list_adults(answered), answered.faults) == (expected, [])


def write_commented(text, **comments):
    book = openpyxl.Workbook()
    for row in text.split():
        book.active.append(row.split(","))
    for cell, comment in comments.items():
        book.active[cell].comment = Comment(comment, "物业")
    book.save(data := io.BytesIO())
    return data.getvalue()


@pytest.mark.parametrize(
    ("text", "cell"),
    [
        ("房号,姓名 101,刘芳 102,张明", "B3"),
        ("房号,姓名,房号,姓名 101,刘芳,102,张明", "D2"),
        ("楼层,01,02 1,刘芳,张明", "C2"),
        ("101,刘芳 102,张明", "B2"),
    ],
)
def test_cell_comment_is_asked_about_for_its_own_flat(text, cell):
    data = write_commented(text, **{cell: "2026年8月去世"})
    parsed = read_list(data, None)
    (question,) = parsed.questions
    assert (list_adults(parsed), question.prompt.facts) == (
        "101刘芳",
        {"flat": "102", "typed": "2026年8月去世"},
    )
    answered = read_list(data, Choices(meanings={"same_as": {question.key: "no"}}))
    assert (list_adults(answered), answered.faults) == ("101刘芳", [])


def test_one_answer_settles_all_comments_but_a_death():
    data = write_commented("房号,姓名 101,刘芳 102,张明 103,何静", B2="欠费", A3="养狗", B4="物业:\n已故")
    parsed = read_list(data, Choices(meanings={"same_as": {"remarks": "no"}}))
    assert (list_adults(parsed), len(parsed.questions)) == ("101刘芳 102张明", 1)


def test_other_columns_are_named_by_both_heading_rows():
    parsed = read(
        {"表": "楼栋,房号,原业主,,现业主,,现住址\n,,姓名,电话,姓名,电话,\n1,101,张明,,刘芳,,翠竹园5栋404"}
    )
    assert [note.facts["heading"] for note in parsed.notes] == ["原业主姓名、现住址", "楼栋"]


def test_one_answer_settles_all_remarks_but_those_with_their_own():
    text = "房号,姓名\n101,何春生 高血压\n102,罗夏兰；周末住\n103(复式),刘芳\n104,张明 走了"
    for_all, *others = read(text).questions
    answers = {for_all.key: "no", others[-1].key: "before"}
    parsed = read_list(text.encode(), Choices(meanings={"same_as": answers}))
    assert (list_adults(parsed), parsed.questions, parsed.faults) == ("101何春生 102罗夏兰 103刘芳", [], [])


@pytest.mark.parametrize("row", ["{flat},{names}", "{flat} {names}", "{names} {flat}"])
def test_no_character_of_a_name_or_flat_is_dropped_or_changed_without_a_question(row):
    chance = random.Random(7)
    everyday = [
        bytes((high, low)).decode("gb2312") for high in range(0xB0, 0xD7) for low in range(0xA1, 0xFF)
    ]
    remarks = ["高血压", "租", "党员", "3口", "★", "?", "2", "出租", "等", "夫妇", "A", "、302", "周末住"]
    separators = " 、/;()-"

    def spoil(parts):
        if chance.random() < 0.6:
            extra = chance.choice(
                [chance.choice(remarks), "".join(chance.sample(everyday, chance.randint(1, 3)))]
            )
            parts.insert(
                chance.randint(0, len(parts)), chance.choice(["{}", " {} ", "({})", "/{}"]).format(extra)
            )
        return "".join(parts)

    first_lines = "房号,姓名\n9栋909,孙丽" if "," in row else "9栋909 孙丽"
    unasked = 0
    for _case in range(500):
        names = spoil(chance.choice([["刘芳"], ["何春生"], ["欧阳青", "、", "张明"]]).copy())
        flat = spoil(chance.choice([["6栋", "301"], ["2-1-", "1502"], ["3号楼", "2单元", "101室"]]).copy())
        line = row.format(flat=flat, names=names)
        parsed = read_list(f"{first_lines}\n{line}".encode(), None)
        if parsed.faults or line.lstrip(" (").startswith(("2 ", "2)", "2、")):  # that is a list's numbering
            continue
        unasked += 1
        read_cells = "".join(each.cells["household"] + each.cells["name"] for each in parsed.rows[1:])
        lost = Counter(flat + names) - Counter(read_cells + "".join(list_noted(parsed)))
        if len(parsed.rows) == 1:  # the row is left out whole, and named
            assert parsed.notes, line
        else:
            assert set(lost) <= set(separators + "和及与妻夫子女男父母媳婿"), line
            assert all(each.cells["name"] in line for each in parsed.rows[1:]), line
    assert 50 < unasked < 250


def test_address_is_the_household_of_a_roll_with_id_numbers_that_has_no_other():
    parsed = read_table(
        Workbook(text="姓名,身份证号,现住址\n刘芳,NEW0000001,1栋101\n张明 独居,NEW0000002,1栋102"), None
    )
    assert (list_adults(parsed), [fault.line for fault in parsed.faults]) == ("1栋101刘芳", [3])


def test_spoilt_building_cell_costs_only_its_own_row():
    parsed = read("姓名,楼栋,房号\n刘芳,#N/A,101\n张明,1,102")
    assert (list_adults(parsed), [fault.line for fault in parsed.faults]) == ("1栋102张明", [2])


def test_building_written_beside_the_middle_of_its_flats_is_not_filled_down():
    parsed = read("楼栋,房号,姓名\n,101,刘芳\n1栋,102,张明\n,101,何静\n2栋,102,马强")
    assert (list_adults(parsed), [fault.line for fault in parsed.faults]) == ("1栋102张明 2栋102马强", [2, 4])


def test_doors_that_start_again_without_a_building_are_noted():
    assert list_noted(read("房号,姓名\n101,刘芳\n102,张明\n101,何静")) == ["101"]


def test_phone_is_kept_only_for_the_person_whose_it_is():
    rows = ["101,刘芳、张明,13800000011", "102,何静、马强,13800000012/13800000013", "103,孙丽,138****0014"]
    parsed = read("\n".join(["房号,姓名,电话", *rows]))
    assert [row.cells["phone"] for row in parsed.rows] == ["", "", "13800000012", "13800000013", ""]
    assert list_noted(parsed)[-1] == "101；103"


def test_cell_of_several_names_is_a_fault_where_each_needs_an_id_number():
    parsed = read_table(Workbook(text="姓名,证件号码,户号\n刘芳 张明,NEW0000001,101"), None)
    assert (parsed.rows, [fault.line for fault in parsed.faults]) == ([], [2])
