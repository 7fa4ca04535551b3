"""What was recorded wrongly as having come in, taken back by a counter-entry."""
