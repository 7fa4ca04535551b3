"""The button that replaces a large district's stored leads."""

from __future__ import annotations

from flask import redirect, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.supervision.audits import stored_results
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.web.access import allow
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write


@bp.post("/audit/search")
@allow("audit.search_again")
def search_again() -> ResponseReturnValue:
    """Outdate the stored results, and return to the page ``next``, which then searches."""
    with begin_write() as at:
        stored_results.outdate_results(at)
    return redirect(same_site(request.form.get("next"), url_for("front.home")), 303)
