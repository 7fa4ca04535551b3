"""Inspections and notices to rectify by offices that have no account, copied from their papers."""
