"""Instalments of a year's grant, as they arrive. They are optional, and post nothing: the ledger holds the grant."""
