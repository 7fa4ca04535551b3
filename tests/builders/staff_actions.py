"""Attempts at staff actions for a contractor: paper documents and imports. See `money_actions`."""

from io import BytesIO

from builders.bank_actions import NUMBERS
from builders.ledgers import RUNNING, write_ledger
from builders.money_actions import WHY, pick
from builders.pictures import picture
from builders.projects import credit
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import prepare_photo
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.bank.accounts.actions import enter_project_account
from micro_projects.execution.bank.accounts.encryption import AccountDetails
from micro_projects.execution.funds.statement.closing_actions import close_year_early
from micro_projects.execution.funds.year.return_actions import record_return
from micro_projects.execution.imported.actions import import_projects
from micro_projects.execution.imported.ledger_parser import read_ledger
from micro_projects.execution.imported.opening_actions import OpeningTerms, confirm_balances
from micro_projects.execution.imported.planning import plan_import
from micro_projects.execution.imported.queries import list_waiting
from micro_projects.execution.imported.review_actions import approve_import
from micro_projects.execution.project import award_queries, parties
from micro_projects.execution.providers import actions as provider_actions
from micro_projects.kernel.money import Money
from micro_projects.tables import Choices


def make_photo():
    return prepare_photo(BytesIO(picture(size=(40, 30))))


def attach_scan(works, by, now):
    project = works.project
    return attach_file(by, make_photo(), project.ref, project.place_id, project.path, "扫描件", now).id


def invite_provider(works, by, now, n):
    provider_actions.invite_provider(by, works.firm(4), "何经理", now, on_paper=True)


def issue_provider_code(works, by, now, n):
    provider_actions.issue_activation_code(by, award_queries.contractor(credit(4)), now)


def set_on_paper(works, by, now, n):
    provider_actions.set_on_paper(by, award_queries.contractor(credit(1)), True, now)


def enter_paper(works, by, now, n):
    contractor = parties.get_represented_contractor(by, works.project)
    provider_actions.enter_paper(
        by, works.project, contractor, "request_payment", attach_scan(works, by, now), now
    )


def enter_account(works, by, now, n):
    holder = parties.get_represented_contractor(by, works.project).name
    enter_project_account(by, works.project, holder, AccountDetails(NUMBERS[1], "建设银行深圳青禾支行"), now)


def import_ledger(works, by, now, n):
    import_projects(
        by, plan_import(read_ledger(write_ledger(RUNNING), Choices()), place_queries.communities()), now
    )


def confirm_opening(works, by, now, n):
    terms = OpeningTerms(award_queries.contractor(credit(1)), "", works.today(), works.today())
    confirm_balances(by, pick(list_waiting([works.project.path], 1), n), terms, now, from_budget=True)


def review_import(works, by, now, n):
    approve_import(by, pick(list_waiting([works.project.path], 1), n), WHY, now, from_budget=True)


ACTS = {
    "project.invite_provider": (invite_provider,),
    "project.issue_provider_code": (issue_provider_code,),
    "project.set_on_paper": (set_on_paper,),
    "project.enter_paper": (enter_paper,),
    "project.enter_account": (enter_account,),
    "project.import": (import_ledger,),
    "project.review_import": (review_import,),
    "project.confirm_opening": (confirm_opening,),
    "funds.record_return": (
        lambda works, by, now, n: record_return(by, works.cycle, Money.yuan(1), now.date(), "回单 1 号", now),
    ),
    "funds.close_year_early": (lambda works, by, now, n: close_year_early(by, works.cycle, now),),
}
