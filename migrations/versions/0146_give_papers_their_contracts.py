"""Give each paper its contract or payee, and keep breaches apart from missing papers."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import count
from typing import Any
from unicodedata import normalize

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0146"
down_revision = "0145"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)

_PAPERS = """
    SELECT id, project_id, kind, party, amount, replaces_id,
        NOT EXISTS (SELECT 1 FROM paper w WHERE w.withdraws_id = p.id AND w.confirmed_at IS NOT NULL) AS stands
    FROM paper p
    WHERE kind IN ('contract', 'change', 'ending', 'payment', 'reimbursement', 'release', 'refund')
        AND withdraws_id IS NULL AND entered_at IS NOT NULL
    ORDER BY id
"""
_OTHER_CONTRACTS = """
    SELECT c.project_id, -c.id AS deal, f.name AS party, c.amount
    FROM contract c JOIN contractor f ON f.id = c.contractor_id
    UNION ALL
    SELECT project_id, 0, contractor, contracted FROM imported_project i
    WHERE contracted > 0 AND NOT EXISTS (SELECT 1 FROM contract c WHERE c.project_id = i.project_id)
"""


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table('paper_answer',
    sa.Column('paper_id', sa.Integer(), nullable=False),
    sa.Column('code', sa.Text(), nullable=False),
    sa.Column('is_absent', sa.Boolean(), nullable=True),
    sa.Column('explanation', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_paper_answer_by_id')),
    sa.ForeignKeyConstraint(['paper_id'], ['paper.id'], name=op.f('fk_paper_answer_paper_id')),
    sa.PrimaryKeyConstraint('paper_id', 'code', name=op.f('pk_paper_answer'))
    )
    op.create_table('paper_outcome',
    sa.Column('paper_id', sa.Integer(), nullable=False),
    sa.Column('code', sa.Text(), nullable=False),
    sa.Column('is_breach', sa.Boolean(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('since', sa.Date(), nullable=False),
    sa.ForeignKeyConstraint(['paper_id'], ['paper.id'], name=op.f('fk_paper_outcome_paper_id')),
    sa.PrimaryKeyConstraint('paper_id', 'code', name=op.f('pk_paper_outcome'))
    )
    op.create_table('paper_doubt',
    sa.Column('paper_id', sa.Integer(), nullable=False),
    sa.Column('code', sa.Text(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.ForeignKeyConstraint(['paper_id'], ['paper.id'], name=op.f('fk_paper_doubt_paper_id')),
    sa.PrimaryKeyConstraint('paper_id', 'code', name=op.f('pk_paper_doubt'))
    )
    _copy_marks()
    op.drop_table('paper_logged_marks')
    op.add_column('paper', sa.Column('deal', sa.Integer(), nullable=True))
    op.add_column('paper', sa.Column('agreed_payee', sa.Text(), server_default='', nullable=False))
    op.add_column('paper', sa.Column('is_bounced', sa.Boolean(), server_default=sa.false(), nullable=False))
    op.add_column('paper_line', sa.Column('item', sa.Text(), server_default='', nullable=False))
    op.add_column('paper_line', sa.Column('deal', sa.Integer(), nullable=True))
    _assign_deals()
    triggers.create("after")


def _copy_marks() -> None:
    """Keep what the log last said, so that the daily job publicly lifts whatever no longer applies."""
    connection = op.get_bind()
    copy = sa.text(
        "INSERT INTO paper_outcome (paper_id, code, is_breach, amount, since) "
        "SELECT id, :code, TRUE, 0, day FROM paper WHERE id = :id"
    )
    for paper_id, codes in connection.execute(sa.text("SELECT paper_id, codes FROM paper_logged_marks")).all():
        for code in codes.split():
            connection.execute(copy, {"id": paper_id, "code": code})


def _assign_deals() -> None:
    connection = op.get_bind()
    papers, contracts = defaultdict(list), defaultdict(list)
    for row in connection.execute(sa.text(_PAPERS)):
        papers[row.project_id].append(row)
    for row in connection.execute(sa.text(_OTHER_CONTRACTS)):
        contracts[row.project_id].append(row)
    update = sa.text("UPDATE paper SET deal = :deal WHERE id = :id")
    for project_id, own in papers.items():
        for paper_id, deal in _choose_deals(own, contracts[project_id]):
            connection.execute(update, {"id": paper_id, "deal": deal})


def _fold(name: str) -> str:
    return re.sub(r"[\W_]|(股份)?有限(责任)?公司", "", normalize("NFKC", name).casefold())


def _choose_deals(papers: Sequence[Any], others: Sequence[Any]) -> Iterator[tuple[int, int]]:
    """Yield (paper id, deal). A paper whose name fits several contracts, or only part of a name, is left to staff."""
    numbers, chosen = count(1), dict[int, int]()
    contracts = {row.deal: _fold(row.party) for row in others}
    imported = {row.amount: row.deal for row in others if row.deal == 0}
    for paper in (paper for paper in papers if paper.kind == "contract"):
        deal = imported.get(paper.amount) if paper.stands else None
        if deal is None:
            deal = chosen.get(paper.replaces_id) or next(numbers)
        chosen[paper.id] = deal
        if paper.stands:
            imported.pop(paper.amount, None)
            contracts[deal] = _fold(paper.party)
    yield from chosen.items()
    payees: dict[str, int] = {}
    is_return = ("release", "refund")
    for paper in sorted((row for row in papers if row.kind != "contract"), key=lambda row: row.kind in is_return):
        name = _fold(paper.party)
        fitting = [deal for deal, party in contracts.items() if name == party or not name]
        is_alike = any(party and (name in party or party in name) for party in contracts.values())
        if not fitting and name in payees:
            fitting = [payees[name]]
        elif not fitting and paper.kind in is_return:
            fitting = [*contracts, *payees.values()]
        elif not fitting and paper.kind == "change" and contracts:
            fitting = list(contracts)
        elif not fitting and (paper.kind == "reimbursement" or not is_alike):
            fitting = [payees.setdefault(name, next(numbers))]
        if len(fitting) == 1:
            yield paper.id, fitting[0]


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column('paper_line', 'deal')
    op.drop_column('paper_line', 'item')
    op.drop_column('paper', 'is_bounced')
    op.drop_column('paper', 'agreed_payee')
    op.drop_column('paper', 'deal')
    op.create_table('paper_logged_marks',
    sa.Column('paper_id', sa.INTEGER(), nullable=False),
    sa.Column('codes', sa.TEXT(), nullable=False),
    sa.ForeignKeyConstraint(['paper_id'], ['paper.id'], name=op.f('fk_paper_logged_marks_paper_id')),
    sa.PrimaryKeyConstraint('paper_id', name=op.f('pk_paper_logged_marks'))
    )
    op.drop_table('paper_doubt')
    op.drop_table('paper_outcome')
    op.drop_table('paper_answer')
    triggers.create("before")
