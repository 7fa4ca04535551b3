"""Service requests (诉求): reported by anyone, answered on time, closed by the reporter."""
