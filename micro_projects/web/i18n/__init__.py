"""Locale selection and translated messages."""
