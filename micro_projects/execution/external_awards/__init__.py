"""Awards made elsewhere: by paper quotations, from a supplier list or on a procurement platform.

Start with `actions.py`. The bids are stored as opened quotations, so the usual checks and later steps apply.
"""
