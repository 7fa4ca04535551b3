"""Different workbook layouts give the same district."""

from datetime import date

import pytest

from micro_projects.onboarding import administrator, cell_parsers, plan_builder, sheets
from micro_projects.tables import Choices, Sheet, Workbook

TODAY = date(2026, 3, 2)
A, B, C, D = (f"{name},1380000000{n}" for n, name in enumerate(["张莲", "李禾", "王兰", "周竹"]))
SHAPES = {
    "named once": {
        "表": f"云岭区人员表 街道,社区,职务,姓名,手机 青石街道,,会计,{A} ,桃源社区,主任,{B} ,,议事员,{C} ,古井社区,社工,{D}"
    },
    "subheadings": {
        "表": f"海州市云岭区青石街道通讯录 序号,姓名,手机,职务 一、街道本级 1,{A},会计 二、桃源社区 2,{B},书记 3,{C},议事员 三、古井社区（1人） 4,{D},社工"
    },
    "a sheet each": {
        "封面": "填报单位：云岭区民政局",
        "青石街道": f"姓名,手机,职务 {A},会计",
        "桃源社区": f"姓名,手机,职务 {B},书记 {C},议事员",
        "古井社区": f"姓名,手机,职务 {D},社工",
    },
    "stacked": {
        "表": "2026年云岭区基础信息 一、辖区 街道,社区 青石街道,桃源社区 同上,古井社区 二、工作人员 姓名,手机,职务,单位 "
        f"{A},会计,青石街道财政所 {B},书记,桃源社区党委 {D},社工,古井 三、议事会成员 社区,姓名,手机 桃源,{C}"
    },
    "paths": {
        "表": f"姓名,手机,身份,工作单位 {A},会计,云岭区青石街道办事处 {B},书记,云岭区/青石街道/桃源社区 {C},议事员,青石街道桃源社区 {D},社工,古井社区工作站"
    },
    "parents": {
        "区划": "名称,级别,上级 云岭区,区, 青石街道,街道,云岭区 桃源社区,社区,青石街道 古井社区,社区,青石街道",
        "人": f"姓名,手机,岗位,所属辖区 {A},会计,青石街道 {B},书记,桃源社区 {C},议事员,同上 {D},社工,古井社区",
    },
    "typed rows": {
        "表": "类型,名称,手机,职务,上级 街道,青石街道,,,云岭区 社区,桃源社区,,,青石街道 社区,古井社区,,,青石街道 "
        f"工作人员,{A},会计,青石街道 工作人员,{B},书记,桃源社区 议事会成员,{C},,桃源社区 工作人员,{D},社工,古井社区"
    },
    "category beside title": {
        "议事会成员及工作人员": f"区,街道,社区,类别,职务,姓名,手机 云岭区,青石街道,—,工作人员,会计,{A} 云岭区,青石街道,桃源社区,工作人员,书记,{B} "
        f"云岭区,青石街道,桃源社区,议事会,成员,{C} 云岭区,青石街道,古井社区,工作人员,社工,{D}"
    },
    "council only in the title": {
        "表": f"云岭区青石街道居民议事工作通讯录 社区,职务,姓名,手机 街道本级,会计,{A} 桃源社区,书记,{B} 桃源社区,议事员,{C} 古井社区,社工,{D}"
    },
}


def read_plan(texts, **choices):
    book = tuple(
        Sheet(name, [row.split(",") for row in text.split()], typed=True) for name, text in texts.items()
    )
    return plan_builder.read(sheets.rows(Workbook(book), Choices(**choices)), {}, TODAY, term="2026-2028")


@pytest.mark.parametrize("shape", SHAPES)
def test_every_workbook_layout_yields_same_district(shape):
    result = read_plan(SHAPES[shape])
    assert not result.faults
    assert [place.name for place in result.places] == ["云岭区", "青石街道", "桃源社区", "古井社区"]
    assert [(office.who.name, office.role, office.place[-1]) for office in result.offices] == [
        ("张莲", "finance", "青石街道"),
        ("李禾", "committee", "桃源社区"),
        ("周竹", "worker", "古井社区"),
    ]
    assert [(member.who.name, member.community[-1], member.number) for member in result.members] == [
        ("王兰", "桃源社区", 1)
    ]


def test_skipped_row_still_supplies_community_for_following_rows():
    result = read_plan(SHAPES["named once"], skipped={"表": "4"})
    assert (len(result.offices), result.members[0].community[-1]) == (2, "桃源社区")


def test_misspelt_community_prompts_for_choice_instead_of_being_created():
    texts = {"表": SHAPES["stacked"]["表"].replace("桃源,", "桃园社区,")}
    (fault,) = read_plan(texts).faults
    assert (fault.value, fault.options) == ("桃园社区", ["桃源社区", "古井社区"])
    assert not read_plan(texts, meanings={fault.key: {fault.value: "桃源社区"}}).faults


def test_user_can_choose_sheet_type():
    texts = SHAPES["paths"] | {"名单": "社区,姓名,手机 古井社区,陈敏,13800000009"}
    assert [len(read_plan(texts, sheets=chosen).members) for chosen in ({}, {"名单": "members"})] == [1, 2]


@pytest.mark.parametrize(("heading", "cell"), [("网格数", "2"), ("下辖网格", "第1网格、第2网格")])
def test_grid_count_or_list_in_one_cell_is_expanded(heading, cell):
    result = read_plan({"云岭区": f"街道,社区,{heading} 青石街道,桃源社区,{cell}"})
    assert [grid.name for grid in result.of_level("grid")] == ["第1网格", "第2网格"]


@pytest.mark.parametrize(
    "title", ["2026年度各社区人员名单", "辖区一览表", "街道社区干部表", "民生微实事辖区表", "工作人员及社区"]
)
def test_generic_title_yields_no_area(title):
    assert cell_parsers.find_areas(title) == {}


@pytest.mark.parametrize(
    ("typed", "people", "appointed"), [("李禾", 4, 1), ("陈敏,13800000009", 5, 1), ("陈敏", 4, 0)]
)
def test_user_can_enter_administrator_missing_from_workbook(typed, people, appointed):
    result = administrator.appoint(read_plan(SHAPES["paths"]), typed, TODAY)
    assert (len(result.humans()), len(result.administrators(TODAY)), len(result.faults)) == (
        people,
        appointed,
        1 - appointed,
    )
