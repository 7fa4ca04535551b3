"""A map's coordinate system is asked for when the file names none, and shifted systems are converted."""

import json
from io import BytesIO

import pytest
from click.testing import CliRunner

from micro_projects.community.places import map_queries
from micro_projects.community.places.commands import place
from micro_projects.community.places.coordinates import convert_to_wgs84
from micro_projects.demo.visitor import Page
from support.founded import PASSWORD

SHIFTED, TRUE = (113.9171764808363, 22.540796131694766), (113.912316, 22.543847)


def build_map(**more):
    x, y = SHIFTED
    shape = {"type": "Polygon", "coordinates": [[[x, y], [x + 0.01, y], [x, y + 0.01]]]}
    return json.dumps(
        {"type": "Feature", "properties": {"grid": "FT-LH-G1"}, "geometry": shape, **more}
    ).encode()


def read_corner(founded):
    return tuple(
        json.loads(map_queries.get_geojson(founded.community))["features"][0]["geometry"]["coordinates"][0][
            0
        ][0]
    )


@pytest.mark.parametrize(
    ("system", "given", "expected"),
    [
        ("gcj02", SHIFTED, TRUE),
        ("gcj02", (116.41024449916938, 39.91640428150164), (116.404, 39.915)),
        ("bd09", (116.41662724378733, 39.922699552216216), (116.404, 39.915)),
        ("gcj02", (2.35, 48.85), (2.35, 48.85)),
    ],
)
def test_converts_reference_points(system, given, expected):
    assert convert_to_wgs84(*given, system) == pytest.approx(expected, abs=2e-6)


@pytest.mark.founded
@pytest.mark.parametrize("crs", [None, {"type": "name", "properties": {"name": "GCJ-02"}}])
def test_preview_asks_for_coordinate_system_only_if_file_has_none(client, inside, founded, crs):
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    preview = client.post("/c/FT-LH/map/look", data={"file": (BytesIO(build_map(crs=crs)), "map.json")})
    form = next(
        candidate for candidate in Page("/", 200, preview.text).forms if "written" in candidate.values
    )
    answer = client.post("/c/FT-LH/map/upload", data=form.values)
    assert answer.status_code == (303 if crs else 422)
    if not crs:
        assert 'name="written"' in answer.text
        client.post("/c/FT-LH/map/upload", data=form.values | {"system": "gcj02"})
    assert read_corner(founded) == pytest.approx(TRUE, abs=2e-6)


@pytest.mark.founded
def test_map_command_suggests_and_applies_crs_option(inside, founded, tmp_path):
    file = tmp_path / "map.json"
    file.write_bytes(build_map())
    assert "--crs" in CliRunner().invoke(place, ["map", "FT-LH", str(file)]).output
    CliRunner().invoke(place, ["map", "FT-LH", str(file), "--crs", "gcj02"])
    assert read_corner(founded) == pytest.approx(TRUE, abs=2e-6)
    file.write_bytes(build_map(crs="EPSG:4326"))
    assert CliRunner().invoke(place, ["map", "FT-LH", str(file), "--crs", "gcj02"]).exit_code == 2
