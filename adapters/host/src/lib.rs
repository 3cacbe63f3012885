//! What an agent asks of its machine: folders, namespaces, ports.

mod check;
mod disk;
mod folder;
mod key;
mod namespace;
mod programs;
mod turns;

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use check::{Checked, check};
pub use folder::{DataFolder, NotOpened};
pub use key::Key;
pub use namespace::{OWN_EXECUTABLE, enter, kernel_boot};
pub use programs::{Host, Launcher};

/// A panic of one app's task must not take the tables of all apps with it.
fn held<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
