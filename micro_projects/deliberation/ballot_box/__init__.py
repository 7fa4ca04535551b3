"""The ballot box of a residents' vote or a secret council vote (docs/security/ballot-secrecy.md)."""
