"""Site visits (现场踏勘) for a proposal: planning, sign-up, and a published report with photos.

Start with `actions.py`; `rules.py` derives a visit's state.
"""
