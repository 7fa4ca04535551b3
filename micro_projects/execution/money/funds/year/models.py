"""Triggers that keep a year's batches within one budget (invariant 8).

The grant is booked once, a batch receives only what another gave up, and no balance can go below zero.
"""

from micro_projects.db.triggers import add_check_trigger

add_check_trigger(
    "posting_one_grant",
    "posting",
    when="INSERT",
    sqlite_if="NEW.act = 'open' AND (SELECT batch FROM cycle WHERE id = NEW.cycle_id) <> 1",
)
# The voucher is the outgoing posting. The index `uq_posting_transfer` lets it be used only once.
add_check_trigger(
    "posting_transfer",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'transfer_in' AND NOT EXISTS (SELECT 1 FROM posting p "
        "JOIN ledger_account a ON a.id = p.credit_id JOIN ledger_account b ON b.id = NEW.debit_id "
        "JOIN cycle c ON c.id = p.cycle_id JOIN subject s ON s.id = c.id "
        "JOIN cycle n ON n.id = NEW.cycle_id JOIN subject t ON t.id = n.id "
        "WHERE p.id = NEW.voucher_id AND p.act = 'transfer_out' AND p.amount = NEW.amount AND a.kind = b.kind "
        "AND t.place_id = s.place_id AND n.year = c.year AND n.id <> c.id)"
    ),
)
