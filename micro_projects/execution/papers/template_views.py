"""What other pages' templates say about papers."""

from collections.abc import Collection

from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.money.funds.queries import LedgerLine
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.papers import queries

bp.add_app_template_global(load_contents, "read_invoice")


@bp.app_template_global()
def describe_withdrawals(lines: Collection[LedgerLine]) -> dict[int, str]:
    """Return, by posting number, the label of each of a batch's lines that mirrors a withdrawn paper."""
    keys = [(line.subject_code, line.number) for line in lines if line.act == "paper"]
    return {
        posting: _("撤回登记有误的第%(number)d号单据（冲销，无实际收付）", number=paper)
        for posting, paper in (queries.list_mirrors(keys) if keys else ())
    }
