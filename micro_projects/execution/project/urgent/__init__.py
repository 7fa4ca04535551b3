"""Urgent projects that start at once: notices hold their payments, and an objection or the council can stop them."""
