//! Buckets of an object store that speaks S3.
