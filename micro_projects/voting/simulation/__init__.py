"""What each rule would have funded."""
