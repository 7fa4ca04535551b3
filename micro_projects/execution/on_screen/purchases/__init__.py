"""The claims against receipts that earlier releases took on screen."""
