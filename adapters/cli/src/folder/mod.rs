//! A cluster's fragments, profiles and assignments as files: `diff`, `apply` and `export`.

pub mod apply;
mod comment;
mod compare;
pub mod diff;
pub mod export;
pub mod files;
mod fill;
pub mod manifest;
mod secrets;
mod standing;
#[cfg(test)]
mod tests;
pub mod yaml;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use bronzeward_client::api::bodies::cluster::Cluster;
use bronzeward_words::Layer;
use bronzeward_words::name::Name;

use crate::failure::{Done, Failure};
use crate::session::{Got, Session};
use manifest::Manifest;

/// What a folder says, or what the server has in the same form.
#[derive(Default)]
pub struct Folder {
    pub manifest: Manifest,
    pub manifest_file: PathBuf,
    pub fragments: BTreeMap<Name, Fragment>,
}

pub struct Fragment {
    pub layer: Layer,
    pub file: PathBuf,
    pub text: String,
    pub documents: Vec<yaml::Node>,
}

impl Fragment {
    pub fn new(layer: Layer, file: PathBuf, text: String) -> Done<Self> {
        let documents = yaml::parse(&text).map_err(|fault| fault.of(&file))?;
        Ok(Self {
            layer,
            file,
            text,
            documents,
        })
    }

    pub fn place(root: &Path, layer: Layer, name: &Name) -> PathBuf {
        root.join(format!("fragments/{layer}/{name}.yaml"))
    }
}

impl Folder {
    /// A folder goes to the cluster that it names, whichever the context has.
    fn cluster(&self, s: &Session) -> Done<Got<Cluster>> {
        let file = self.manifest_file.display();
        let own = s.cluster_named(Some(&self.manifest.cluster));
        let own =
            own.map_err(|failure| failure.what(format!("the cluster of {file} was not found")))?;
        if s.options.cluster.is_some() && s.cluster()?.id != own.id {
            return Err(Failure::usage(format!(
                "{file} is for {}, and --cluster names another.",
                own.name
            )));
        }
        Ok(own)
    }
}
