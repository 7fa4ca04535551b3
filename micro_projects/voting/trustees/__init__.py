"""Key trustees (*keepers* in the code): a round's private key is split in three shares, any two of which restore
it.

Each trustee holds a *seat* and writes their share on paper; the server then destroys the key until shares are
returned after closing. Start with `actions.py`; see docs/security/ballot-secrecy.md.
"""
