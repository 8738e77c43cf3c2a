//! Resolves a path to a directory, and follows symbolic links.

use krabka_format_formatter::filesystem::{ErrorKind, Fault, Operation, nearest};
use krabka_format_formatter::internal::filesystem::join_all;

use super::image::{Body, Image, Inode, ROOT};

/// The maximum length of a directory entry's name in bytes, as on Linux.
pub(super) const MAX_NAME_BYTES: usize = 255;

/// The number of symbolic links that Linux follows in one path.
const MAX_LINKS: usize = 40;

/// Result of a walk.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ResolvedPath {
    /// The directory, or its nearest existing ancestor.
    pub(super) directory: Inode,
    /// The path of `directory`, as the caller spelled it.
    pub(super) path: String,
    /// The components below `directory` that do not exist.
    pub(super) missing: Vec<String>,
}

/// Walks `path` from `working_directory`, as far as it exists.
pub(super) fn walk(
    image: &Image,
    working_directory: Inode,
    path: &str,
) -> Result<ResolvedPath, ErrorKind> {
    let components = path.split('/').filter(|name| !matches!(*name, "" | "."));
    let components: Vec<&str> = components.collect();
    let (root, start) = if path.starts_with('/') {
        ("/", ROOT)
    } else {
        (".", working_directory)
    };
    let resolved = Walk { image, links: 0 }.resolve(start, &components)?;
    if let Some(directory) = resolved.filter(|_| !path.is_empty()) {
        return Ok(ResolvedPath {
            directory,
            path: path.to_owned(),
            missing: Vec::new(),
        });
    }
    let enter = |names: &[&str]| {
        let entered = Walk { image, links: 0 }.resolve(start, names);
        entered.map_err(|kind| Fault::new(Operation::Open, kind))
    };
    let ancestor = nearest(&components, start, enter).map_err(|fault| fault.kind)?;
    for name in &ancestor.missing {
        check_name(name)?;
    }
    Ok(ResolvedPath {
        directory: ancestor.directory,
        path: join_all(root, ancestor.found),
        missing: ancestor.missing,
    })
}

/// Refuses a name that no entry can have.
pub(super) fn check_name(name: &str) -> Result<(), ErrorKind> {
    if name.len() > MAX_NAME_BYTES {
        return Err(ErrorKind::NameTooLong);
    }
    if name.contains('\0') {
        return Err(ErrorKind::InvalidName);
    }
    Ok(())
}

struct Walk<'a> {
    image: &'a Image,
    links: usize,
}

impl<'a> Walk<'a> {
    /// Returns the directory that these components lead to, or `None` if it does not exist.
    fn resolve(mut self, start: Inode, components: &[&str]) -> Result<Option<Inode>, ErrorKind> {
        let mut directory = start;
        for component in components {
            let Some(next) = self.step(directory, component)? else {
                return Ok(None);
            };
            directory = next;
        }
        Ok(Some(directory))
    }

    /// Returns the directory that `component` leads to, or `None` if there is no such entry.
    fn step(&mut self, directory: Inode, component: &str) -> Result<Option<Inode>, ErrorKind> {
        match component {
            "." => return Ok(Some(directory)),
            ".." => return Ok(Some(self.image.parent(directory))),
            name => check_name(name)?,
        }
        if let Some(kind) = &self.image.get(directory).inaccessible {
            return Err(kind.clone());
        }
        let Some(entry) = self.image.entries(directory).get(component).copied() else {
            return Ok(None);
        };
        match &self.image.get(entry).body {
            Body::Directory { .. } => Ok(Some(entry)),
            Body::Link(target) => self.follow(directory, target).map(Some),
            Body::File(_) | Body::Other => Err(ErrorKind::NotADirectory),
        }
    }

    fn follow(&mut self, from: Inode, target: &'a str) -> Result<Inode, ErrorKind> {
        self.links += 1;
        if self.links > MAX_LINKS {
            return Err(ErrorKind::TooManyLinks);
        }
        let mut directory = if target.starts_with('/') { ROOT } else { from };
        for component in target.split('/').filter(|component| !component.is_empty()) {
            directory = self
                .step(directory, component)?
                .ok_or(ErrorKind::DanglingLink)?;
        }
        Ok(directory)
    }
}
