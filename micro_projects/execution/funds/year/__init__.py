"""The budget that all batches of a year share."""
