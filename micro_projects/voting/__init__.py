"""Voting, the third discussion (第三议 决议): rounds, ballots, paper voting, counting and results.

A round is frozen (`freezing`), takes encrypted ballots (`rounds`, `ballots`, `codes`, `booths`, `paper`), is
closed, decrypted and counted (`decryption`, `counting`), and has its result published (`results`). Start with
`rounds/models.py` and `rounds/rules.py`; `jobs.py` moves a round through these steps.
"""
