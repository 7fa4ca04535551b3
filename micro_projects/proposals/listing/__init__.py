"""A cycle's submitted proposals by number, and how many stand where."""
