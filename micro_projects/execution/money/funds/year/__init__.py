"""The budget that all batches of a year share, and the account that covers them all."""
