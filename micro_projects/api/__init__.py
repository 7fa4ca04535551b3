"""The JSON API for residents' apps (docs/reference/api.md)."""
