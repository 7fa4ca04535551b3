"""The register of a project's signed papers, and the one list of facts that pages and reports read.

Start with `rules.py`, which turns facts into a project's stage and figures.
"""
