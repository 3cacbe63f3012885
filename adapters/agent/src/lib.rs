//! The program on the hosts: its configuration, and its parts put together.
