"""The peer comparisons, on plain rows."""

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from PIL import Image, ImageEnhance, ImageOps

from builders.simulated_district import FRAUDS, LIMIT, NOON, District
from micro_projects.community.files.decoder import hash_picture
from micro_projects.demo.pictures import illustrate
from micro_projects.supervision.audits.flags.catalogue import CHECKS
from micro_projects.supervision.audits.flags.deviation_rules import compute_binomial_tail, compute_fisher_tail
from micro_projects.supervision.audits.flags.peers.catalogue import find_leads
from micro_projects.supervision.audits.flags.peers.rows import Party, Photo, PriceRow, Records, Share, Step
from support.code import ROOT


def find(flag, **rows):
    return find_leads(Records(**rows))[flag]


def test_tail_probabilities_match_known_values():
    assert compute_fisher_tail(3, 4, 1, 4) == pytest.approx(17 / 70)  # the lady tasting tea
    assert compute_binomial_tail(8, 10, 0.5) == pytest.approx(56 / 1024)


def test_simulated_frauds_are_found_and_few_honest_projects_flagged():
    detected = []
    for seed in range(3):
        district = District(seed, 40)
        for name in FRAUDS:
            district.plant(name)
        found = district.find()
        detected += [name for name in FRAUDS if district.is_detected(name, found)]
        flagged, honest = district.count_false_alarms(found, district.records.works)
        assert flagged < 0.05 * honest
    assert set(detected) == set(FRAUDS)
    assert len(detected) / (3 * len(FRAUDS)) >= 0.8


PATTERNS = {
    "variation_pattern": lambda d, w: setattr(w, "varied", w.amount * 89 // 1000),
    "at_budget": lambda d, w: setattr(w, "approved", w.amount),
    "leniency": lambda d, w: setattr(w, "waived", 100),
    "poor_outcomes": lambda d, w: setattr(w, "unsolved", 0.38),
    "not_lowest": lambda d, w: d.award(w, [(w.amount, "X"), (w.amount * 0.9, w.code)]),
    "narrow_win": lambda d, w: d.award(w, [(w.amount, "X"), (w.amount + 100, w.code)]),
    "lump_sums": lambda d, w: d.prices.update({w.code: [PriceRow(w.code, "施工", "项", 9, 9)]}),
    "frequent": lambda d, w: setattr(w, "people", {Party("supervisor", "X", "X")}),
    "night_decisions": lambda d, w: d.steps[w.code].append(
        Step(w.code, Party("awarder", "X", "X"), NOON.replace(hour=2))
    ),
}


@pytest.mark.parametrize("flag", PATTERNS)
def test_a_repeated_pattern_ranks_first(flag):
    district = District(1, 5)
    works = district.take(8)
    codes = {work.code for work in works}
    district.hand_to(works, "contractor", "X")
    assert codes not in district.find()[flag]
    for work in works:
        PATTERNS[flag](district, work)
    assert district.find()[flag][0] == codes


def test_single_bids_are_flagged_only_when_other_projects_have_competition():
    district = District(1, 2)
    works = district.records.works
    for work in works[:6]:
        district.award(work, [(work.amount, "X")])
    assert district.find()["single_bid"] == []
    for work in works[6:]:
        district.award(work, [(work.amount, work.code), (work.amount * 2, "Y")])
    assert district.find()["single_bid"] == [{work.code for work in works[:6]}]


def test_inspector_who_never_rejects_is_flagged_against_colleagues():
    steps = [
        Step(f"{who}-{n}", Party("inspection", who, ""), NOON, passed=who == 0 or n % 3 > 0)
        for who in range(4)
        for n in range(21)
    ]
    (lead,) = find("never_rejects", steps=steps)
    assert (lead.figure, lead.usual) == ("21/21 (100%)", "42/63 (67%)")


def test_a_price_row_is_compared_despite_another_spelling():
    prices = [PriceRow(str(n), "透水地砖", "平方米", 100_00 + n * 300, 1) for n in range(6)]
    prices += [
        PriceRow("dear", "彩色透水地砖", "㎡", 230_00, 1),
        PriceRow("lump", "透水地砖", "项", 9_000_00, 1),
    ]
    assert [(lead.codes, lead.figure) for lead in find("unit_price", prices=prices)] == [("dear", "¥230.00")]


def test_projects_are_related_by_place_time_and_linked_providers():
    work = District(1, 1).records.works[0]
    first = replace(
        work,
        kind="works",
        title="路面翻修",
        amount=LIMIT - 1,
        limits=(LIMIT,),
        location="3号楼北门",
        point=None,
        people=set(),
    )
    other = replace(first, code="B", title="排水改造", location="3号楼北门外")
    later = first.day + timedelta(days=300)
    assert find("related", works=[first, other])
    sibling = Party("contractor", "X", "X")
    for change in ({"location": "5号楼北门"}, {"day": later}, {"amount": 1}, {"provider": sibling}):
        assert not find("related", works=[first, replace(other, **change)])
    linked = {
        "works": [first, replace(other, provider=sibling)],
        "links": [(b"a", first.provider), (b"a", sibling)],
    }
    assert len(find("related", **linked)) == len(find("linked", **linked)) == 1
    assert find("repeated", works=[replace(first, code="B", day=later)], imported=[first])
    assert not find("repeated", works=[replace(other, day=later)], imported=[first])


def make_photo(code, image, **more):
    return Photo(
        code, id(image), tuple(int(hex_hash, 16) for hex_hash in hash_picture(image).split()), **more
    )


EDITS = {
    "resized": lambda image: image.resize((300, 200)),
    "darker": lambda image: ImageEnhance.Brightness(image).enhance(0.7),
    "mirrored": ImageOps.mirror,
    "cropped": lambda i: i.crop((i.width * 0.05, i.height * 0.05, i.width * 0.95, i.height * 0.95)),
    "date cut off": lambda i: i.crop((0, 0, i.width, i.height * 0.94)),
}


@pytest.mark.parametrize("edit", EDITS)
def test_an_edited_photo_matches_only_its_original(edit):
    ramp, garden = (Image.open(BytesIO(illustrate(title))) for title in ("坡道", "花园"))
    blank = Image.new("RGB", (90, 60))
    photos = list(map(make_photo, "ABCDE", (ramp, garden, EDITS[edit](ramp), blank, blank), strict=True))
    assert [lead.subjects for lead in find("reused_photo", photos=photos)] == [("A", "C")]


def test_before_and_after_photos_are_flagged_only_when_identical():
    before, after = (
        make_photo("A", Image.open(BytesIO(illustrate("坡道", moment))), series="acceptance")
        for moment in ("before", "after")
    )
    assert not find("reused_photo", photos=[before, after._replace(stage=1)])
    assert find("reused_photo", photos=[before, before._replace(stage=1)])


def test_a_photo_from_another_time_or_place_is_flagged():
    work = replace(District(1, 1).records.works[0], kind="works")
    photo = Photo(work.code, 1, (), taken_on=work.day, point=work.point)
    old = photo._replace(taken_on=work.day - timedelta(days=200))
    far = photo._replace(point=work.point._replace(lat=work.point.lat + 20_000))
    found = [find("photo_origin", works=[work], photos=[variant]) for variant in (photo, old, far)]
    assert [[lead[1:3] for lead in leads] for leads in found] == [[], [("200", "")], [("", "2224")]]


def test_grid_figures_hide_small_grids_and_complete_turnout():
    def find_grid(voted, voters):
        counts = [(voted, voters), (20, 100), (25, 100)]
        return find(
            "grid_turnout",
            grids=[Share("R", "turnout", *pair, Party("grid", n, "")) for n, pair in enumerate(counts)],
        )

    assert find_grid(100, 100) == find_grid(94, 99) != []
    assert find_grid(19, 19) == []


def test_the_reference_lists_every_flag():
    page = (ROOT / "docs/reference/red-flags.md").read_text()
    assert [check.code for check in CHECKS if f"`{check.code}`" not in page] == []
