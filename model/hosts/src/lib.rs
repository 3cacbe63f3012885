//! The simulator of apps: agents and stewards over simulated hosts and buckets.
