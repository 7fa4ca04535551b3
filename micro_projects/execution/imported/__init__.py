"""Projects imported from an office's own ledger (台账), and how running ones continue here."""
