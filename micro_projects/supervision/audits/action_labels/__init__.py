"""Display labels for audit-trail actions. `catalogue.py` merges the other modules' tables."""
