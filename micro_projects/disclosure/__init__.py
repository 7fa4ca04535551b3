"""Public notices (公示), objections to them, and the signed transparency log that records both.

This package also owns public random draws, redactions, printable notices and open data. Start with
`log/writer.py`, which appends to the log, then `notices/actions.py`, which posts a notice and holds the next
step until its period is over.
"""
