"""Web infrastructure shared by all views: transactions, permissions, forms, errors, pagination, i18n and PDF.

Start with `transactions.py` (`begin_write`), then `access.py` (`allow`, `permit`) and `form_handling.py`
(`handle_form`). `errors.py` turns a `Refused` into an error page.
"""
