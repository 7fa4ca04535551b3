"""Neighbourhood services that run all year, outside the budgeting cycle.

Owns service requests (诉求, the `ServiceRequest` model), duty and service lists, the neighbourhood exchange,
mediation and performance indicators. Start with `service_requests/rules.py`.
"""
