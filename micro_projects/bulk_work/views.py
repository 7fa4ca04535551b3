"""The page of a bulk table."""

from __future__ import annotations

from functools import partial

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.bulk_work.blueprint import bp
from micro_projects.bulk_work.links import TABLES, list_batch_links
from micro_projects.bulk_work.queries import find_batch
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.notices import preview_page
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import BACK, PreviewRequired, list_hidden_fields, publish


@bp.route(f"/bulk/<code>/<any({', '.join(TABLES)}):step>", methods=["GET", "POST"])
@allow("bulk.open")
def edit_table(code: str, step: str) -> ResponseReturnValue:
    """Show one step's table for a batch, or save its ticked rows after one preview."""
    cycle = find_batch(code)
    permit(get_actor(), TABLES[step].permission, cycle.place_id, cycle.path)
    page = max(1, request.args.get("page", 1, type=int))
    table = TABLES[step](get_actor(), cycle, now(), page)

    def render(refused: Refused | None) -> str:
        extra = format_refusal_lines(refused)
        done = [done_code for done_code in table.records if done_code in request.args.getlist("done")]
        unsaved = [] if request.method == "POST" else table.list_unsaved(done)
        return render_template(
            "bulk/table.html", table=table, cycle=cycle, step=step, page=page, extra=extra, unsaved=unsaved
        )

    try:
        return handle_form(
            None,
            lambda at, _valid: table.save(at),
            render,
            url_for(
                "bulk.edit_table",
                code=code,
                step=step,
                saved=len(table.selected),
                done=[row.code for row in table.selected],
            ),
            ahead=table.validate,
            within=partial(publish, always=True, optional=not table.needs_preview),
        )
    except PreviewRequired as unseen:
        return render_template(
            "bulk/preview.html",
            table=table,
            previews=preview_page.build_previews(unseen.would),
            changed=unseen.changed,
            fields=list_hidden_fields(unseen),
            back_name=BACK,
            action=url_for("bulk.edit_table", code=code, step=step),
        )


@bp.app_template_global()
def list_bulk_links(cycle: Cycle) -> list[tuple[str, str]]:
    """Return (label, URL) of each table that the current user may use in a batch."""
    return list_batch_links(get_actor_or_none(), cycle)
