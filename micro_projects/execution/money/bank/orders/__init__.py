"""Payment orders: batching released payments, exporting bank files and confirming receipt.

Start with `actions.py`.
"""
