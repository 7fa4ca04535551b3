"""Import of a voting round that was held elsewhere."""
