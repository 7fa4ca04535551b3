"""Small projects that staff carry out themselves: announcing their day, and reading the claims of earlier releases."""
