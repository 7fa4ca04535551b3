"""Definitions that only older programs use. They reach them through `moved_names.txt`."""
