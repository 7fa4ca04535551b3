"""What the people on site say is happening. It stands beside the records and changes none of them."""
