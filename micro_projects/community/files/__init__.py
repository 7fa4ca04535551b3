"""Uploaded photos and documents: validation, re-encoding, storage and serving.

Start with `preparing.py`, which validates and stores an upload before the transaction, then `actions.py`, which
attaches it to a subject. `forms.py` has the upload fields, and `stores.py` the directory and S3 backends.
"""
