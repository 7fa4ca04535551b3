"""The warranty period: defects, repairs and the release of retention (X11)."""
