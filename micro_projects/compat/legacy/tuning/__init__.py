"""The names that release 0.2.0 had for performance tuning. They give the same results and tune nothing."""
