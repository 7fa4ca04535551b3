"""Closing an open discussion: by a summary, which is notice D2, or on request by a deliberation session (P8-P9)."""
