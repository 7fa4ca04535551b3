"""An explanation in sentences."""
