"""Whether each project went through its three discussions and three disclosures. Start with `rules.py`."""
