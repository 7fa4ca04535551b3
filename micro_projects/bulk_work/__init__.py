"""Bulk tables (批量办理): one form for a step of the procedure across a whole batch.

Owns no data and no rules: each row calls the action behind the record's own page. Start with `table.py`.
"""
