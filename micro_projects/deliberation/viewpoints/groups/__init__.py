"""Opinion groups: clustering a survey's participants by their answers and describing the clusters.

Start with `grouping.py` (PCA and k-means), then `representing.py` (statistics) and `results.py` (what is stored,
shown and published).
"""
