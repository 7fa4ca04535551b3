"""Database infrastructure: transactions, triggers, column types, dialects and the query cache."""
