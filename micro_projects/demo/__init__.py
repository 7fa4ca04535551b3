"""The fictional demo district, used by `make run`, the tour and tests.

Scripts create its data by submitting the real pages as different users. Start with `year.py`, then `stage.py`;
`filling.py` loads the stored snapshot.
"""
