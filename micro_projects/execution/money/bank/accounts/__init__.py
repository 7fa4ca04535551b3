"""Payee and paying bank accounts: entry, call-back verification and encryption. Start with `actions.py`."""
