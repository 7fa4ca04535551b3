"""The assisted service counter (代办), where staff act for residents who come in person.

Owns looking up a resident or a scanned code and listing what can be done for them; the actions belong to other
packages. Start with `views.py`.
"""
