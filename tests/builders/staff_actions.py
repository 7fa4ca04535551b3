"""Attempts at staff actions for a contractor: paper documents and imports. See `money_actions`."""

from io import BytesIO

from builders.ledgers import RUNNING, write_ledger
from builders.money_actions import WHY, pick
from builders.papers import FIRM
from builders.pictures import picture
from builders.projects import credit
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import prepare_photo
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.contractors.providers import actions as provider_actions
from micro_projects.execution.imported.actions import import_projects
from micro_projects.execution.imported.ledger_parser import read_ledger
from micro_projects.execution.imported.opening_actions import confirm_balances
from micro_projects.execution.imported.planning import plan_import
from micro_projects.execution.imported.queries import list_waiting
from micro_projects.execution.imported.review_actions import approve_import
from micro_projects.execution.money.funds.instalments import actions as instalment_actions
from micro_projects.execution.money.funds.instalments.queries import list_instalments
from micro_projects.execution.money.funds.statement.closing_actions import close_year_early
from micro_projects.execution.money.funds.year.return_actions import record_return
from micro_projects.execution.papers import actions as paper_actions
from micro_projects.execution.papers.confirm_actions import confirm
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.queries import WAITING, list_papers
from micro_projects.execution.project import award_queries
from micro_projects.kernel.money import Money
from micro_projects.tables import Choices


def make_photo():
    return prepare_photo(BytesIO(picture(size=(40, 30))))


def attach_scan(works, by, now):
    project = works.project
    return attach_file(by, make_photo(), project.ref, project.place_id, project.path, "扫描件", now).id


def invite_provider(works, by, now, n):
    provider_actions.invite_provider(by, works.firm(4), "何经理", now)


def issue_provider_code(works, by, now, n):
    provider_actions.issue_activation_code(by, award_queries.contractor(credit(4)), now)


def import_ledger(works, by, now, n):
    import_projects(
        by, plan_import(read_ledger(write_ledger(RUNNING), Choices()), place_queries.communities()), now
    )


def confirm_opening(works, by, now, n):
    confirm_balances(by, pick(list_waiting([works.project.path], 1), n), now, from_budget=True)


def review_import(works, by, now, n):
    approve_import(by, pick(list_waiting([works.project.path], 1), n), WHY, now, from_budget=True)


def enter_payment(works, by, now, n):
    scans = [PaperScan(file_id=attach_scan(works, by, now))]
    payment = Paper(kind="payment", day=works.today(), amount=Money.yuan(800), party=FIRM, scans=scans)
    paper_actions.enter(by, works.project, [payment], now)


def confirm_paper(works, by, now, n):
    waiting = list_papers(Paper.project_id == works.project.id, WAITING)
    confirm(by, works.project, [pick(waiting, n)], now)


def record_instalment(works, by, now, n):
    upload = make_photo()
    instalment_actions.record(by, works.cycle, Money.yuan(1_000 + n), None, upload, now)


def confirm_instalment(works, by, now, n):
    instalment_actions.confirm(by, works.cycle, pick(list_instalments(works.cycle_id), n), now)


ACTS = {
    "project.invite_provider": (invite_provider,),
    "project.issue_provider_code": (issue_provider_code,),
    "project.import": (import_ledger,),
    "project.review_import": (review_import,),
    "project.confirm_opening": (confirm_opening,),
    "funds.record_return": (
        lambda works, by, now, n: record_return(by, works.cycle, Money.yuan(1), now.date(), "回单 1 号", now),
    ),
    "funds.record_instalment": (record_instalment,),
    "funds.confirm_instalment": (confirm_instalment,),
    "funds.close_year_early": (lambda works, by, now, n: close_year_early(by, works.cycle, now),),
}
PAPER_ACTS = {"project.enter_papers": (enter_payment,), "project.confirm_papers": (confirm_paper,)}
"""These book a payment that was made elsewhere, which takes two people rather than three."""
