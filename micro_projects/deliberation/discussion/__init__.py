"""Public discussion of proposals, the second deliberation stage (第二议 商议; P6-P7, P9).

Owns comments, questions and answers, expert opinions, site visits, amendments, merges and the D2 notice that
summarises them. Read `rules.py` first, then the subpackage for the feature you need.
"""
