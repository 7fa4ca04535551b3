"""Routes for the counting-rule simulation, used by staff who prepare a round."""

from __future__ import annotations

from flask import Response, render_template
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.labels import format_cycle
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.blueprint import bp
from micro_projects.voting.rounds import pages
from micro_projects.voting.simulation.forms import SimulationForm
from micro_projects.web import concurrency_limit
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import get_place_name
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.simulation import pages as simulation_pages
lazy from micro_projects.voting.simulation import runner


@bp.get("/c/<place>/<cycle:year>/simulation")
@allow("round.simulate")
def simulation_page(place: str, year: Slug) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    try:
        runner.require_may_simulate(get_actor(), cycle.place_id, cycle.path)
    except Refused as refused:
        return _render_simulation(place, cycle, None, None, refused), refused.refusal.status
    return _render_simulation(place, cycle, SimulationForm(formdata=None), None, None)


@bp.post("/c/<place>/<cycle:year>/simulation")
@allow("round.simulate")
def simulate(place: str, year: Slug) -> ResponseReturnValue:
    """Count the chosen round or file under every rule and show the comparison. Only an audit entry is stored."""
    cycle = cycle_queries.cycle(place, year)
    form = SimulationForm()
    by = get_actor()
    runner.require_may_simulate(by, cycle.place_id, cycle.path)
    if not form.validate():
        return _render_simulation(place, cycle, form, None, None), 422
    try:
        comparison, source = _run_simulation(cycle, form)
    except Refused as refused:
        return _render_simulation(place, cycle, form, None, refused), refused.refusal.status
    with begin_write() as at:
        runner.record_simulation(by, cycle, source, at)
    return _render_simulation(place, cycle, form, comparison, None)


@bp.get("/c/<place>/<cycle:year>/simulation/sample.pb")
@allow("round.simulate")
def simulation_sample(place: str, year: Slug) -> Response:
    response = Response(runner.SAMPLE, mimetype="text/plain")
    save_as(response, "round.pb")
    return response


def _run_simulation(cycle: Cycle, form: SimulationForm) -> tuple[simulation_pages.ComparisonPage, str]:
    """Run outside any write transaction; return the comparison and its source (round code or `file`)."""
    upload = form.file.data
    with concurrency_limit.acquire_slot():
        if upload and upload.filename:
            data = upload.stream.read(runner.LARGEST + 1)
            require(len(data) <= runner.LARGEST, runner.TOO_BIG)
            source = runner.of_file(data, cycle)
            source_name = "file"
        else:
            source_name = form.round.data or ""
            source = runner.of_round(cycle.place_id, source_name, cycle)
        runner.require_bounded(source.data)
        outcomes = runner.simulate(source, form.least(), form.budget.data)
        return simulation_pages.build_comparison_page(source, outcomes), source_name


def _render_simulation(
    code: str,
    cycle: Cycle,
    form: SimulationForm | None,
    comparison: simulation_pages.ComparisonPage | None,
    refused: Refused | None,
) -> str:
    place = place_queries.place(code)
    if form is not None:
        rounds = runner.choices(cycle.place_id)
        form.round.choices = [(round_.code, f"{round_.code} {pages.title_of(round_)}") for round_ in rounds]
    return render_template(
        "voting/simulation.html",
        place=place,
        year=cycle.slug,
        form=form,
        comparison=comparison,
        extra=format_refusal_lines(refused) if refused else [],
        crumbs=[
            (get_place_name(place), f"/c/{place.code}"),
            (format_cycle(cycle.slug), f"/c/{place.code}/{cycle.slug}"),
        ],
    )
