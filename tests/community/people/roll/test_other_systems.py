"""Lists that a door system, a property register or an online form exports."""

import pytest

from micro_projects.community.people.roll.file_columns import WITH_HOME
from micro_projects.community.people.roll.file_parser import read_list, read_table
from micro_projects.kernel.refusal import Refused
from micro_projects.tables import Choices, Sheet, Workbook
from micro_projects.tables.row_kinds import COUNT, LEAVE_OUT, SORTING, SORTS, SORTS_NOTHING
from micro_projects.web.import_commands import suggest_flags
from micro_projects.web.import_memory import load_choices, remember_choices
from micro_projects.web.import_questions import build_column_questions

DOOR_SYSTEM = (
    "*人员姓名,*所属组织,人员类型,卡号;骆建新,桂花苑/12栋/1单元/101,业主,0011223301;"
    "童慧,桂花苑/12栋/1单元/101,家属,0011223303;祝长林,桂花苑/12栋/2单元/502,业主,0011223304;"
    "毕小飞,桂花苑/12栋/2单元/502,访客,0011223305;蒋大勇,桂花苑/12栋/1单元/101,装修人员,0011223306"
)
ESTATE = "示例市示例区桂花路18号桂花苑"
REGISTER = (
    "不动产单元号,权利人,共有情况,坐落,用途,建筑面积;"
    f"000000001001GB00001F00050001,冯玉梅、钱国栋,共同共有,{ESTATE}5幢302室,成套住宅,88.2;"
    f"000000001001GB00001F00050002,谭志远,单独所有,{ESTATE}5幢401室,成套住宅,91;"
    f"000000001001GB00001F00050003,阮秋萍,单独所有,{ESTATE}6幢401室,成套住宅,91;"
    f"000000001001GB00001F00090031,谭志远,单独所有,{ESTATE}地下车位31号,车位,12.5"
)
ONLINE_FORM = (
    "提交时间（自动）,您的姓名（必填）,您住几栋（必填）,您的房号（必填）,提交者（自动）;"
    "2027/2/20 19:02,韦秀珍,7栋,603,岁月静好;2027/2/20 19:10,卢海涛,8栋,603,涛声依旧;2027/2/21 08:15,向晓东,7,1102,东东爸"
)


@pytest.fixture(params=["text", "workbook"])
def read(request):
    def read_rows(rows, choices=None):
        if request.param == "text":
            return read_list(rows.replace(";", "\n").encode(), choices)
        return read_table(build_book(rows), choices, needs_id_number=False)

    return read_rows


def build_book(rows):
    return Workbook((Sheet("Sheet1", [row.split(",") for row in rows.split(";")], typed=True),))


def list_people(parsed):
    people = (row.cells["household"] + row.cells["name"] for row in parsed.rows)
    return " ".join(people).replace("桂花路18号", "").replace("桂花苑", "")


def answer_all(parsed, answer):
    meanings = {}
    for fault in parsed.faults:
        meanings.setdefault(fault.key, {})[fault.value] = answer
    return Choices(meanings=meanings)


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        (DOOR_SYSTEM, "/12栋/1单元/101骆建新 /12栋/1单元/101童慧 /12栋/2单元/502祝长林"),
        (REGISTER, "5幢302室冯玉梅 5幢302室钱国栋 5幢401室谭志远 6幢401室阮秋萍"),
        (ONLINE_FORM, "7栋603韦秀珍 8栋603卢海涛 7栋1102向晓东"),
        ("姓名,房号,党组织关系;刘芳,101,社区支部;赵强,102,原单位", "101刘芳 102赵强"),
        ("Name,Room,Type;刘芳,101,Owner;赵强,102,Visitor", "101刘芳"),
        ("姓名,房号,备注;刘芳,101,欠费;赵强,102,访客;何静,103,装修中;张明,104,装修工人", "101刘芳 103何静"),
        ("姓名,房号,人员类型;刘芳,101,业主;毕小飞,,访客;顺丰,101,快递员;,102,", "101刘芳"),
        ("姓名,房号,身份;刘芳,101,业主;赵强,102,已故", "101刘芳"),
        (
            "姓名,房号,房屋类型,缴费状态,政治面貌;刘芳,101,住宅,已缴,党员;赵强,102,住宅,未缴,群众",
            "101刘芳 102赵强",
        ),
        (
            "姓名,房号,与户主关系;刘芳,101,;赵强,101,长子;何静,101,外孙女;张明,101,岳父",
            "101刘芳 101赵强 101何静 101张明",
        ),
        ("房号,业主,紧急联系人,关系;101,刘芳,张明,朋友;102,何静,赵强,同事", "101刘芳 102何静"),
        (
            "房屋所有权人,共有方式,房屋坐落,房屋单元代码;刘芳,按份共有,5幢302室,3301020010010001",
            "5幢302室刘芳",
        ),
        (
            "序号,1、您的姓名,2、您所在的楼栋,3、请填写您的房间号;1,刘芳,7,603;2,张明,8,603",
            "7栋603刘芳 8栋603张明",
        ),
        (
            "请问您叫什么名字？,您住哪一栋？,几单元？,门牌号是多少？,微信昵称;刘芳,7,1,603,王小花",
            "7栋1单元603刘芳",
        ),
        (
            "提交人,您的姓名,您家在哪个楼,您的房号;王小花,刘芳,7,603;李大海,张明,8,604",
            "7栋603刘芳 8栋604张明",
        ),
        ("您的姓名,您住几号楼,您住几楼,您的房号;刘芳,7,6,03;张明,8,5,04", "7栋603刘芳 8栋504张明"),
        ("姓名,位置,房号;刘芳,7栋,603;张明,8栋,604", "7栋603刘芳 8栋604张明"),
    ],
)
def test_list_is_read_without_a_question(read, rows, expected):
    parsed = read(rows)
    assert (list_people(parsed), parsed.faults) == (expected, [])


@pytest.mark.parametrize(
    ("rows", "asked", "others"),
    [
        ("姓名,房号,身份;刘芳,101,业主;赵强,101,租户;何静,102,司机", "租户 司机", "101赵强 102何静"),
        ("姓名,房号,用户角色;刘芳,101,户主;赵强,102,B类", "B类", "102赵强"),
        ("姓名,房号,类型;刘芳,101,业主;赵强,102,巡查", "巡查", "102赵强"),
        ("姓名,房号,人员类型;刘芳,101,业主;赵强,102,", "", "102赵强"),
        ("姓名,房号,分组;刘芳,101,常住;赵强,102,临时卡", "临时卡", "102赵强"),
        ("姓名,房号,备注;刘芳,101,欠费;赵强,102,租客", "租客", "102赵强"),
        ("姓名,房号,备注;刘芳,101,;赵强,102,车位", "车位", "102赵强"),
        ("姓名,房号,业主姓名,与业主关系;刘芳,101,刘芳,本人;赵强,101,刘芳,保姆", "保姆", "101赵强"),
        ("姓名,房号,与业主关系;刘芳,101,本人;赵强,101,朋友", "朋友", "101赵强"),
        ("姓名,房号,人员类型,状态;刘芳,101,业主,正常;赵强,102,业主,已停用", "已停用", "102赵强"),
        ("权利人,坐落,规划用途;刘芳,101,住宅;赵强,102,商业服务", "商业服务", "102赵强"),
        ("您的姓名,您的房号,您是;刘芳,101,业主;赵强,102,租户", "租户", "102赵强"),
    ],
)
def test_each_unknown_kind_is_a_question_and_its_rows_wait(read, rows, asked, others):
    parsed = read(rows)
    assert (list_people(parsed), [fault.value for fault in parsed.faults]) == ("101刘芳", asked.split(" "))
    assert len(parsed.doubtful) == len(parsed.faults)
    for answer, expected in ((COUNT, f"101刘芳 {others}"), (LEAVE_OUT, "101刘芳")):
        answered = read(rows, answer_all(parsed, answer))
        assert (list_people(answered), answered.faults) == (expected, [])


def test_yes_and_no_are_both_asked_about(read):
    rows = "姓名,房号,是否访客;刘芳,101,否;赵强,102,是"
    assert [fault.value for fault in read(rows).faults] == ["否", "是"]
    assert (
        list_people(read(rows, Choices(meanings={"person_kind": {"否": COUNT, "是": LEAVE_OUT}})))
        == "101刘芳"
    )


def test_kind_of_a_further_person_costs_the_owner_nothing(read):
    rows = "房号,业主,家庭成员,与业主关系;101,刘芳,张明,配偶;102,何静,赵强,保姆"
    parsed = read(rows, answer_all(read(rows), LEAVE_OUT))
    assert list_people(parsed) == "101刘芳 101张明 102何静"
    assert "102 赵强" in [note.facts.get("items") for note in parsed.notes]


def test_one_visitor_is_found_far_down_a_list(read):
    rows = "".join(f";刘芳,{door}," for door in range(101, 301))
    assert [row.line for row in read(f"姓名,房号,标签{rows};毕小飞,101,访客").left_out] == [202]


def test_staff_can_name_ignore_or_overrule_a_column_of_kinds(read):
    rows = "姓名,房号,标记;刘芳,101,甲;赵强,102,乙"
    assert len(read(rows, Choices({"标记": "person_kind"})).faults) == 2
    assert len(read(DOOR_SYSTEM, Choices({"人员类型": ""})).rows) == 5
    assert len(read(DOOR_SYSTEM, Choices(meanings={"person_kind": {"访客": COUNT}})).rows) == 4


def test_roll_with_id_numbers_loses_its_visitors_but_not_its_lodgers():
    rows = (
        "姓名,身份证号,户号,与户主关系,分组;刘芳,110101198001010010,101,户主,;"
        "赵强,110101198001010029,101,非亲属,;何静,110101198001010037,102,户主,访客"
    )
    parsed = read_table(build_book(rows), None)
    assert (list_people(parsed), parsed.faults) == ("101刘芳 101赵强", [])


def build_roll(heading, cells, name="姓名"):
    rows = (f"刘芳,{make_id(number)},{101 + number},{cell}" for number, cell in enumerate(cells.split(",")))
    return build_book(";".join((f"{name},证件号码,户号,{heading}", *rows)))


def make_id(number):
    body = f"11010119800101{number:03}"
    return body + "10X98765432"[sum(int(digit) * 2 ** (17 - at) for at, digit in enumerate(body)) % 11]


@pytest.mark.parametrize("heading", ["卡别", "备注", "与房屋关系", "标记"])
@pytest.mark.parametrize("resident", ["自住", "业主"])
def test_roll_with_id_numbers_asks_about_each_kind_under_any_heading(heading, resident):
    others = "租客,临时来访,装修队,保安,保洁,外卖"
    parsed = read_table(build_roll(heading, f"{resident},{resident},{others}", "业主姓名"), None)
    assert (len(parsed.rows), [fault.value for fault in parsed.faults]) == (2, others.split(","))


def test_a_tenant_with_a_card_is_asked_about():
    parsed = read_table(build_roll("门禁", "业主卡,业主卡,租户卡,访客卡,装修卡,员工卡"), None)
    assert [fault.value for fault in parsed.faults] == ["租户卡", "装修卡", "员工卡"]


def test_head_of_household_is_not_taken_for_the_holder_of_the_id_number():
    with pytest.raises(Refused):
        read_table(build_roll("性别", "男,女", "户主姓名"), None)


@pytest.mark.parametrize("needs_id_number", [True, False])
def test_few_recurring_words_are_a_question_about_the_column_and_then_each_word(needs_id_number):
    def read_roll(**meanings):
        book = build_roll("标记", "蓝,蓝,蓝,黄,黄")
        parsed = read_table(book, Choices(meanings=meanings), needs_id_number=needs_id_number)
        return len(parsed.rows), {(fault.key, fault.value) for fault in parsed.faults}

    assert read_roll() == (0, {(SORTING, "标记")})
    assert read_roll(sorting={"标记": SORTS_NOTHING}) == (5, set())
    assert read_roll(sorting={"标记": SORTS}) == (0, {("person_kind", "蓝"), ("person_kind", "黄")})
    assert read_roll(sorting={"标记": SORTS}, person_kind={"蓝": COUNT, "黄": LEAVE_OUT}) == (3, set())


@pytest.mark.parametrize(
    ("heading", "cells"),
    [
        ("性别", "男,女"),
        ("民族", "汉,回"),
        ("楼栋", "东楼,西楼"),
        ("政治面貌", "党员,群众"),
        ("职业", "保安,教师"),
        ("与户主关系", "户主,非亲属"),
        ("来源", "普查,普查"),
        ("积分", "3,8"),
    ],
)
def test_ordinary_column_raises_no_question(heading, cells):
    parsed = read_table(build_roll(heading, ",".join([cells] * 3)), None)
    assert (len(parsed.rows), parsed.faults) == (6, [])


@pytest.mark.founded
def test_answer_about_a_column_is_offered_as_a_flag_and_remembered(app):
    book = build_roll("标记", "蓝,蓝,黄,黄")
    with app.test_request_context():
        parsed = read_table(book, None)
        assert "--value '分类列:标记=NEW'" in suggest_flags(build_column_questions(WITH_HOME, parsed, {}))[0]
        answered = read_table(book, Choices(meanings={SORTING: {"标记": SORTS_NOTHING}}))
        remember_choices(WITH_HOME, Choices(), answered.layouts)
        assert len(read_table(book, Choices(remembered=load_choices(WITH_HOME))).rows) == 4


def test_type_of_document_is_not_taken_for_its_number(read):
    (row,) = read("姓名,房号,证件类型,证件号码;刘芳,101,身份证,110101198001010010").rows
    assert row.cells["national_id"] == "110101198001010010"
