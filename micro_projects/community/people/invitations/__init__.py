"""Admission without ID numbers: invitation codes, or approval by staff."""
