"""Prior review (前置审议): where the rules name a body, it reviews the screened proposals before notice D1."""
