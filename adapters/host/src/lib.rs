//! What an agent asks of its machine: folders, namespaces, ports.
