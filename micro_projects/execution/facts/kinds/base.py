"""What every kind of paper has: its words, its fields, its effect on the balances and its rules."""

from collections.abc import Iterator, Mapping
from typing import Any, Literal

from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.case import Case, Contents
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

type Move = tuple[str, str, Money]
"""A posting: from, to and amount."""


class Kind:
    """A kind of paper, and of the steps on screen that say the same. By default it changes nothing."""

    code: str
    label: str
    purpose: str
    needed: tuple[str, ...] = ()
    """Like `usual` and `folded`, fields of `papers.forms.PaperForm`. Every kind has a day and scans."""
    usual: tuple[str, ...] = ()
    folded: tuple[str, ...] = ()
    labels: Mapping[str, str] = {}
    """Its own words for shared fields."""
    fold_label = ""
    """If given, the folded fields are shown under it from the start."""
    scan_hint = N_("可选多张照片或 PDF，原件不公开。")
    enclosure = ""
    """What is uploaded before its form is printed. Such a file has this description, and is not the signed paper."""
    lines: Literal["", "quotations", "receipts", "settlements", "assets"] = ""
    rows = 0
    """How many empty lines it offers."""
    has_signers = True
    may_be_zero = False
    is_filed_only = False
    """Whether it changes no money and no stage."""
    may_precede_approval = False
    has_deal = False
    """Whether it belongs to one contract or payee."""
    names_supplier = False
    """Whether its party does the work or sells the goods, and so may confirm none of the project's papers."""
    is_claim = False
    """Whether its party paid first and is reimbursed, so that others issued its receipts."""
    pays = False
    """Whether money leaves the project."""
    gives_back = False
    """Whether it returns money that must first have been paid or withheld."""
    stage = "funded"
    """The stage that a project with such a fact has at least reached."""
    notice = ""
    """The notice that it calls for."""
    due_from = ""
    """The project's state from which a dossier without one has a gap."""
    task: tuple[str, str] | None = None
    """The wording and title of the task to enter it."""
    owed_task: tuple[str, str]
    owed_label: str
    """If it pays: the task to pay what is due, and what that sum is listed as."""
    is_repeated = False
    """Whether a project can have several drafts of its form. Another form is printed from its one draft again."""
    printed_move = printed_reason = ""
    """What forms call its movement of money, and the reason that they give if none was typed."""

    @property
    def fields(self) -> tuple[str, ...]:
        return (*self.needed, *self.usual, *self.folded)

    @property
    def shown(self) -> tuple[str, ...]:
        """The fields that are not folded. The contract comes first, because names and sums follow from it."""
        return tuple(sorted((*self.needed, *self.usual), key=lambda name: name != "deal"))

    def propose(self, standing: Standing) -> dict[str, Any]:
        """Return what a new form starts with."""
        return {}

    def list_moves(self, fact: ProjectFact) -> list[Move]:
        """Return its postings. They depend on no other fact, so a withdrawal mirrors them."""
        return []

    def count(self, fact: ProjectFact, standing: Standing) -> None:
        """Add it to the standing. Facts come in the order of `rules.sort_facts`."""

    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        """Yield what a paper lacks, breaks or casts doubt on."""
        return iter(())
