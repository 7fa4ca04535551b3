"""Banking: payee accounts, payment orders and reconciliation of bank statements with the ledger.

The application never moves money: finance staff export orders and import statements. Start with `models.py`, then
`orders/actions.py`.
"""
