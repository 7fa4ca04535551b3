"""Display labels for audit-trail actions. `words.py` merges the other modules' tables."""
