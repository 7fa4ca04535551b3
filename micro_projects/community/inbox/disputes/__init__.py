"""Disputes of what a notification says was recorded in its reader's name."""
