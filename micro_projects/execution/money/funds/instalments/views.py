"""Views to record, show, confirm and send back an instalment."""

from datetime import datetime

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files.models import File
from micro_projects.community.people import second_person
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.form_handling import build_year_breadcrumbs, handle_funds_form
from micro_projects.execution.money.funds.forms import RecordInstalment
from micro_projects.execution.money.funds.instalments import actions, queries, rules
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import require
from micro_projects.web import context
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.preview import DECLINE_IS_FINAL, add_warning, publish


def _build_trail(place: str, year: int) -> list[tuple[str, str]]:
    cashbook = (_("资金收支明细"), url_for("funds.show_cashbook", place=place, year=year))
    return [*build_year_breadcrumbs(place_queries.place(place), year), cashbook]


@bp.route("/c/<place>/<int:year>/instalments/new", methods=["GET", "POST"])
@allow("funds.record_instalment")
def record_instalment(place: str, year: int) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    require(may(get_actor(), "funds.record_instalment", cycle.place_id, cycle.path), NOT_ALLOWED)
    form = RecordInstalment()

    def record(now: datetime) -> int:
        assert form.scan.prepared is not None
        amount = form.amount.data or ZERO
        return actions.record(
            get_actor(), cycle, amount, form.happened_on.data, form.scan.prepared, now
        ).number

    return handle_funds_form(
        form,
        record,
        url_for("funds.show_cashbook", place=place, year=year),
        then=lambda number: url_for("funds.instalment", place=place, year=year, number=number),
        title=_("登记%(year)d年度的拨款到账", year=year),
        lede=_("上级每拨来一笔，登记一笔，经另一人确认后公开。款项由财政代付、不经本社区账户的，无需登记。"),
        label=_("登记并提请确认"),
        trail=_build_trail(place, year),
    )


@bp.get("/c/<place>/<int:year>/instalments/<int:number>")
@allow("funds.read")
def instalment(place: str, year: int, number: int) -> str:
    """Only staff see its scan, and an instalment that is not confirmed."""
    cycle = cycle_queries.cycle(place, year)
    row = queries.get_instalment(cycle.id, number)
    actor = get_actor_or_none()
    is_staff = may(actor, "funds.record_instalment", cycle.place_id, cycle.path)
    require(is_staff or row.confirmed, rules.NO_INSTALMENT)
    obstacle, may_confirm, may_send_back = None, False, False
    if actor and is_staff and row.decided_at is None:
        is_confirmer = may(actor, "funds.confirm_instalment", cycle.place_id, cycle.path)
        is_recorder = actor.id == row.recorded_by
        if is_confirmer and not is_recorder:
            obstacle = second_person.find_obstacle(actor, [row.recorded_by], context.now(), rules.OWN_WORK)
            may_confirm = not obstacle
        may_send_back = is_recorder or may_confirm
    return render_template(
        "execution/funds/instalment.html",
        trail=_build_trail(place, year),
        cycle=cycle,
        instalment=row,
        scan=db.session.get_one(File, row.file_id) if is_staff else None,
        is_staff=is_staff,
        may_confirm=may_confirm,
        may_send_back=may_send_back,
        obstacle=format_refusal_lines(obstacle),
    )


@bp.post("/c/<place>/<int:year>/instalments/<int:number>/confirm")
@allow("funds.confirm_instalment")
def confirm_instalment(place: str, year: int, number: int) -> ResponseReturnValue:
    with publish() as now:
        cycle = cycle_queries.cycle(place, year)
        actions.confirm(get_actor(), cycle, queries.get_instalment(cycle.id, number), now)
    return redirect(url_for("funds.instalment", place=place, year=year, number=number), 303)


@bp.post("/c/<place>/<int:year>/instalments/<int:number>/decline")
@allow("funds.record_instalment")
def decline_instalment(place: str, year: int, number: int) -> ResponseReturnValue:
    with publish() as now:
        cycle = cycle_queries.cycle(place, year)
        add_warning(_(DECLINE_IS_FINAL))
        actions.decline(get_actor(), cycle, queries.get_instalment(cycle.id, number), now)
    return redirect(url_for("funds.instalment", place=place, year=year, number=number), 303)
