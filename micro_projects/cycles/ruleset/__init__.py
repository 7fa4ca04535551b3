"""The configurable rules of a cycle (实施细则). Start with `definition.py`."""
