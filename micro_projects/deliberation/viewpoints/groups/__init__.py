"""Opinion groups: clustering a survey's participants by their answers and describing the clusters.

Start with `grouping.py` (PCA and k-means), then `group_statistics.py` (statistics) and `results.py` (what is stored,
shown and published).
"""
