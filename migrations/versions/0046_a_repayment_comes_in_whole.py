"""a repayment comes in whole."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0046"
down_revision = "0045"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER bank_match_equal BEFORE INSERT ON bank_match WHEN NEW.posting_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN ledger_account c ON c.id = p.credit_id JOIN subject s ON s.id = p.cycle_id JOIN bank_line l ON l.id = NEW.line_id JOIN paying_account a ON a.id = l.account_id WHERE p.id = NEW.posting_id AND ((d.kind IN ('contributed', 'grant', 'paid', 'returned')) <> (c.kind IN ('contributed', 'grant', 'paid', 'returned')) OR p.act = 'reclaim') AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) = (l.amount < 0) AND substr(s.path, 1, length(a.path)) = a.path AND (p.act <> 'reclaim' OR l.amount < 0 OR p.amount + (SELECT COALESCE(SUM(x.amount), 0) FROM posting x WHERE p.act = 'reclaim' AND p.voucher_id IS NULL AND x.subject_id = p.subject_id AND x.id > p.id AND x.act = 'reclaim' AND x.at = p.at AND NOT EXISTS (SELECT 1 FROM posting y WHERE y.subject_id = p.subject_id AND y.id > p.id AND y.id <= x.id AND y.voucher_id IS NULL)) = l.amount) AND p.amount + (SELECT COALESCE(SUM(x.amount), 0) FROM posting x WHERE p.act = 'reclaim' AND p.voucher_id IS NULL AND x.subject_id = p.subject_id AND x.id > p.id AND x.act = 'reclaim' AND x.at = p.at AND NOT EXISTS (SELECT 1 FROM posting y WHERE y.subject_id = p.subject_id AND y.id > p.id AND y.id <= x.id AND y.voucher_id IS NULL)) + (SELECT COALESCE(SUM(q.amount + (SELECT COALESCE(SUM(x.amount), 0) FROM posting x WHERE q.act = 'reclaim' AND q.voucher_id IS NULL AND x.subject_id = q.subject_id AND x.id > q.id AND x.act = 'reclaim' AND x.at = q.at AND NOT EXISTS (SELECT 1 FROM posting y WHERE y.subject_id = q.subject_id AND y.id > q.id AND y.id <= x.id AND y.voucher_id IS NULL))), 0) FROM bank_match m JOIN posting q ON q.id = m.posting_id WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL) <= ABS(l.amount)) BEGIN SELECT RAISE(ABORT, 'bank_match_equal refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION bank_match_equal() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.posting_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN ledger_account c ON c.id = p.credit_id JOIN subject s ON s.id = p.cycle_id JOIN bank_line l ON l.id = NEW.line_id JOIN paying_account a ON a.id = l.account_id WHERE p.id = NEW.posting_id AND ((d.kind IN ('contributed', 'grant', 'paid', 'returned')) <> (c.kind IN ('contributed', 'grant', 'paid', 'returned')) OR p.act = 'reclaim') AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) = (l.amount < 0) AND substr(s.path, 1, length(a.path)) = a.path AND (p.act <> 'reclaim' OR l.amount < 0 OR p.amount + (SELECT COALESCE(SUM(x.amount), 0) FROM posting x WHERE p.act = 'reclaim' AND p.voucher_id IS NULL AND x.subject_id = p.subject_id AND x.id > p.id AND x.act = 'reclaim' AND x.at = p.at AND NOT EXISTS (SELECT 1 FROM posting y WHERE y.subject_id = p.subject_id AND y.id > p.id AND y.id <= x.id AND y.voucher_id IS NULL)) = l.amount) AND p.amount + (SELECT COALESCE(SUM(x.amount), 0) FROM posting x WHERE p.act = 'reclaim' AND p.voucher_id IS NULL AND x.subject_id = p.subject_id AND x.id > p.id AND x.act = 'reclaim' AND x.at = p.at AND NOT EXISTS (SELECT 1 FROM posting y WHERE y.subject_id = p.subject_id AND y.id > p.id AND y.id <= x.id AND y.voucher_id IS NULL)) + (SELECT COALESCE(SUM(q.amount + (SELECT COALESCE(SUM(x.amount), 0) FROM posting x WHERE q.act = 'reclaim' AND q.voucher_id IS NULL AND x.subject_id = q.subject_id AND x.id > q.id AND x.act = 'reclaim' AND x.at = q.at AND NOT EXISTS (SELECT 1 FROM posting y WHERE y.subject_id = q.subject_id AND y.id > q.id AND y.id <= x.id AND y.voucher_id IS NULL))), 0) FROM bank_match m JOIN posting q ON q.id = m.posting_id WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL) <= ABS(l.amount)) THEN RAISE EXCEPTION 'bank_match_equal refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_match_equal BEFORE INSERT ON bank_match FOR EACH ROW EXECUTE FUNCTION bank_match_equal()',
    ],
}
GUARDED = [

]
REPLACED = [
    ("bank_match_equal", "bank_match"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER bank_match_equal BEFORE INSERT ON bank_match WHEN NEW.posting_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN ledger_account c ON c.id = p.credit_id JOIN subject s ON s.id = p.cycle_id JOIN bank_line l ON l.id = NEW.line_id JOIN paying_account a ON a.id = l.account_id WHERE p.id = NEW.posting_id AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) <> (c.kind IN ('contributed', 'grant', 'paid', 'returned')) AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) = (l.amount < 0) AND substr(s.path, 1, length(a.path)) = a.path AND p.amount + (SELECT COALESCE(SUM(q.amount), 0) FROM bank_match m JOIN posting q ON q.id = m.posting_id WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL) <= ABS(l.amount)) BEGIN SELECT RAISE(ABORT, 'bank_match_equal refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION bank_match_equal() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.posting_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN ledger_account c ON c.id = p.credit_id JOIN subject s ON s.id = p.cycle_id JOIN bank_line l ON l.id = NEW.line_id JOIN paying_account a ON a.id = l.account_id WHERE p.id = NEW.posting_id AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) <> (c.kind IN ('contributed', 'grant', 'paid', 'returned')) AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) = (l.amount < 0) AND substr(s.path, 1, length(a.path)) = a.path AND p.amount + (SELECT COALESCE(SUM(q.amount), 0) FROM bank_match m JOIN posting q ON q.id = m.posting_id WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL) <= ABS(l.amount)) THEN RAISE EXCEPTION 'bank_match_equal refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_match_equal BEFORE INSERT ON bank_match FOR EACH ROW EXECUTE FUNCTION bank_match_equal()',
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = [

]


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    # ### commands auto generated by Alembic - please adjust! ###
    # ### end Alembic commands ###
    if op.get_context().dialect.name != "sqlite":
        for name, table, referred, columns, keys in LATER:
            op.create_foreign_key(name, table, referred, columns, keys)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    uneven = (
        "SELECT l.id FROM bank_line l JOIN bank_match m ON m.line_id = l.id JOIN posting p ON p.id = m.posting_id "
        "WHERE m.undone_at IS NULL GROUP BY l.id, l.amount HAVING SUM(p.amount) <> ABS(l.amount)"
    )
    if op.get_bind().execute(sa.text(uneven)).first():
        raise ValueError("a line of the bank is more than its postings, which the older version would add up wrongly")
    drop(GUARDED + REPLACED)
    if op.get_context().dialect.name != "sqlite":
        for name, table, *_ in LATER:
            op.drop_constraint(name, table, type_="foreignkey")
    # ### commands auto generated by Alembic - please adjust! ###
    # ### end Alembic commands ###
    make(BEFORE)


def make(guards: dict[str, list[str]]) -> None:
    """Guards, in the wording of the dialect."""
    for statement in guards[op.get_context().dialect.name]:
        op.execute(sa.text(statement.replace(":", "\\:")))


def drop(guards: list[tuple[str, str]]) -> None:
    """Guards by name and table."""
    for name, table in reversed(guards):
        if op.get_context().dialect.name == "sqlite":
            op.execute(f"DROP TRIGGER {name}")
        else:
            op.execute(f"DROP TRIGGER {name} ON {table}")
            op.execute(f"DROP FUNCTION {name}()")
