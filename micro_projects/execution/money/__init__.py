"""The ledger, the bank, budget codes and invoices."""
