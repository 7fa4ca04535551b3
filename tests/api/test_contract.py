"""The API against its OpenAPI document, on the demo's data and in this process."""

from collections import Counter
from datetime import timedelta

import pytest
from hypothesis import HealthCheck, Phase, given, seed
from hypothesis import settings as hypothesis_settings

from micro_projects.api.openapi import list_operations
from micro_projects.db.engine import create_engine
from micro_projects.demo import snapshot
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import migrations
from support.api import get_validated
from support.statements import VISITOR, record_statements

pytestmark = pytest.mark.slow
LISTS = ("communities", "batches", "proposals", "sessions", "notices", "rounds", "projects")
EXAMPLES = 8


@pytest.fixture
def clock(home):
    return ManualClock(snapshot.unpack(home))


@pytest.fixture
def database_url(home, clock):
    url = f"sqlite:///{home / snapshot.DATABASE}"
    engine = create_engine(url)
    migrations.upgrade(engine)
    engine.dispose()
    return url


@pytest.fixture
def environment(environment):
    return environment | {"MICRO_PROJECTS_API_RATE_LIMIT": "1000000"}


@pytest.fixture
def schema(app):
    import schemathesis  # slow to import, and the fast tier collects this file

    return schemathesis.openapi.from_wsgi("/api/v1/openapi.json", app)


def read_all(api, name, limit):
    """Follow a list's cursors; return its items and the distinct query counts of its pages."""
    items, counts, cursor = [], set(), ""
    while cursor is not None:
        with record_statements() as statements:
            page = api.get(f"/{name}?limit={limit}" + (f"&cursor={cursor}" if cursor else ""))
        items += page["items"]
        counts.add(len(statements))
        cursor = page["next_cursor"]
    return items, counts


def test_lists_page_with_constant_queries_and_every_record_fits_its_schema(connect, client, schema):
    schema.validate()
    api = connect()
    for name in LISTS:
        items, counts = read_all(api, name, 100)
        assert len({item["code"] for item in items}) == len(items) > 1, name
        assert read_all(api, name, 1) == (items, counts), name
        assert counts == {2 if name == "batches" else 1}, name
        assert name == "batches" or client.get(items[0]["url"]).status_code == 200
        argument = "place" if name == "communities" else "code"
        operation = schema[f"/api/v1/{name}/{{{argument}}}"]["GET"]
        for item in items:
            with record_statements() as statements:
                response = operation.Case(path_parameters={argument: item["code"]}).call()
            operation.validate_response(response)
            assert response.json().items() >= item.items()
            if len(statements) > VISITOR:  # the first request loads the map and the calendar into caches
                with record_statements() as statements:
                    api.get(f"/{name}/{item['code']}")
            assert len(statements) <= VISITOR


def test_every_history_progress_and_own_list_fits_its_schema(connect, schema):
    api = connect("resident01")
    for name, tail in (("proposals", "history"), ("projects", "progress"), ("projects", "payments")):
        operation = schema[f"/api/v1/{name}/{{code}}/{tail}"]["GET"]
        for item in {item["state"]: item for item in read_all(api, name, 100)[0]}.values():
            with record_statements() as statements:
                response = operation.Case(path_parameters={"code": item["code"]}).call()
            assert response.status_code == (404 if item["state"] == "imported" else 200)
            operation.validate_response(response)
            budget = VISITOR if tail != "progress" else 30 if response.json().get("papers") else 22
            assert len(statements) <= budget, (tail, item["state"])  # marks on papers draw on many records
    finished = api.get(f"/projects/{api.get('/projects?state=closed')['items'][-1]['code']}/progress")
    for url in (finished["photo_after"], finished["milestones"][-1]["photo"]):
        assert api.browser.get(url, buffered=True).mimetype == "image/jpeg"
    for name in ("proposals", "objections", "reports", "follows", "notifications", "activities"):
        get_validated(api, f"/me/{name}")
        assert read_all(api, f"me/{name}", 3)[0] == read_all(api, f"me/{name}", 100)[0]


def find_targets(api):
    """Return real path parameters by resource, so that generated requests get past the 404."""
    round_ = api.get("/rounds?community=FT-LH")["items"][-1]["code"]
    proposals = (item["code"] for item in api.get("/proposals?community=FT-LH&limit=100")["items"])
    proposal, comments = next(
        (p, items) for p in proposals if (items := api.get(f"/proposals/{p}/comments")["items"])
    )
    targets = {name: {"code": api.get(f"/{name}?community=FT-LH")["items"][0]["code"]} for name in LISTS[1:]}
    return targets | {
        "communities": {"place": "FT-LH"},
        "proposals": {"code": proposal, "comment": comments[0]["code"]},
        "rounds": {"code": round_},
    }


def test_generated_requests_find_no_fault(connect, schema, clock):
    from schemathesis import GenerationMode
    from schemathesis.specs.openapi.checks import positive_data_acceptance

    api, statuses = connect("resident01"), Counter()
    targets = find_targets(api)

    def fuzz(operation, mode):
        @seed(1)
        @hypothesis_settings(
            max_examples=EXAMPLES, phases=[Phase.generate], suppress_health_check=list(HealthCheck)
        )
        @given(operation.as_strategy(generation_mode=mode))
        def run(case):
            # A token for each revocation. Business rules may refuse what the schema allows.
            headers = (connect("resident01") if operation.path.endswith("/revoke") else api).headers
            options = {"headers": headers, "excluded_checks": [positive_data_acceptance]}
            statuses[case.call_and_validate(**options).status_code] += 1
            if case.path_parameters and (real := targets.get(operation.path.split("/")[3])):
                case.path_parameters = {name: real.get(name, 1) for name in case.path_parameters}
                statuses[case.call_and_validate(**options).status_code] += 1

        if "/comments" in operation.path:  # stay below the hourly posting limit
            clock.forward(timedelta(hours=1))
        run()

    for method, path, described in list_operations(schema.raw_schema):
        fuzz(schema[path][method], GenerationMode.POSITIVE)
        if described.keys() & {"parameters", "requestBody"}:
            fuzz(schema[path][method], GenerationMode.NEGATIVE)
    assert statuses.keys() >= {200, 201, 204, 404, 409, 422}
    assert not statuses.keys() & {401, 429}
