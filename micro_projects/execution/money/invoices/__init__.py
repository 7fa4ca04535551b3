"""Invoices (发票) behind payment requests.

Owns parsing electronic invoices, checking them against the request and the invoice register. Start with `rules.py`;
the parser is `parser.py`.
"""
