"""Read-only reports for auditors, officers and the public: overview, compliance, ledger, drafts and dossiers.

Owns no tables. Start with `views.py`.
"""
