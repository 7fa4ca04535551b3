"""The setup wizard for one community without a district, and a community's settings."""
