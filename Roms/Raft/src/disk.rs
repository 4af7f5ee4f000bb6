//! Reads and writes the file of the write-ahead log, in the member's private folder.
use crate::wal::Write;
use std::fs::{self, File};
use std::io::{ErrorKind, Result, Write as _};

pub const LOG: &str = "/data/log";
const NEXT: &str = "/data/log.next";
const FOLDER: &str = "/data";

#[derive(Default)]
pub struct Disk(Option<File>);

impl Disk {
    pub fn read() -> Result<Option<Vec<u8>>> {
        match fs::read(LOG) {
            Err(failure) if failure.kind() == ErrorKind::NotFound => Ok(None),
            other => other.map(Some),
        }
    }

    /// Returns when the write is synced. After a failure, the member must end.
    pub fn write(&mut self, write: Write) -> Result<()> {
        match write {
            Write::Append(bytes) => self.append(&bytes),
            Write::Replace(bytes) => {
                self.0 = Some(File::create(NEXT)?);
                self.append(&bytes)?;
                fs::rename(NEXT, LOG)?;
                File::open(FOLDER)?.sync_all()
            }
        }
    }

    fn append(&mut self, bytes: &[u8]) -> Result<()> {
        let file = self.0.as_mut().expect("each run starts with a checkpoint");
        file.write_all(bytes)?;
        file.sync_data()
    }
}
