"""The process supervisor and the scheduler."""
