//! The format of the write-ahead log, without I/O. A record is its length, a checksum of the length, a checksum of the content, and the content.
//! The first record has the member's id and its snapshot. Each has the term, the vote, the commit index and some entries.
use crate::codec::{Reader, Writer};
use crate::consensus::message::{Entry, Snapshot};
use crate::consensus::Raft;

const FORMAT: u64 = 1;

/// Invariant: each write is synced before the next one, so only the last record can be torn.
pub enum Write {
    Append(Vec<u8>),
    /// Replaces the whole log atomically.
    Replace(Vec<u8>),
}

pub struct Saved { pub id: u64, pub snapshot: Snapshot, pub hard: (u64, u64, u64), pub entries: Vec<Entry> }

pub fn checkpoint(raft: &Raft) -> Write {
    let mut out = Writer::default();
    out.words(&[FORMAT, raft.id]);
    out.snapshot(&raft.snapshot);
    Write::Replace(record(out, raft, raft.snapshot.index))
}

pub fn append(raft: &Raft, after: u64) -> Write { Write::Append(record(Writer::default(), raft, after)) }

/// Drops a torn last record. Returns none for any other damage, and for another format.
pub fn read(bytes: &[u8]) -> Option<Saved> {
    let (mut content, mut rest) = open(bytes)?;
    content.word().filter(|format| *format == FORMAT)?;
    let mut saved = Saved { id: content.word()?, snapshot: content.snapshot()?, hard: (0, 0, 0), entries: vec![] };
    loop {
        saved.hard = (content.word()?, content.word()?, content.word()?);
        saved.entries.extend(content.entries()?);
        match open(rest) {
            Some(next) => (content, rest) = next,
            None => return (1..rest.len()).all(|at| open(&rest[at..]).is_none()).then_some(saved),
        }
    }
}

fn record(mut content: Writer, raft: &Raft, after: u64) -> Vec<u8> {
    let (term, vote, commit) = raft.hard_state();
    content.words(&[term, vote, commit]);
    content.entries(&raft.log.slice(after, raft.log.last(), usize::MAX));
    let (length, mut head) = (content.0.len() as u64, Writer::default());
    head.words(&[length, checksum(&length.to_le_bytes()), checksum(&content.0)]);
    [head.0, content.0].concat()
}

/// The content of the record at the start, and what follows it.
fn open(bytes: &[u8]) -> Option<(Reader<'_>, &[u8])> {
    let mut reader = Reader(bytes);
    let length = reader.word()?;
    reader.word().filter(|sum| *sum == checksum(&length.to_le_bytes()))?;
    let (sum, content) = (reader.word()?, reader.take(length)?);
    (sum == checksum(content)).then_some((Reader(content), reader.0))
}

/// FNV-1a.
fn checksum(bytes: &[u8]) -> u64 { bytes.iter().fold(0xcbf29ce484222325, |sum, byte| (sum ^ *byte as u64).wrapping_mul(0x100000001b3)) }
