//! The worker that packs and unpacks an app's database.
