"""The auditor compares a year's payments with the finance office's own list, which alone shows what was never typed."""
