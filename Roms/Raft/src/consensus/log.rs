//! The entries of a member, and how far they are stored, committed and applied.
use super::message::{Entry, Snapshot};

/// Invariant: applied <= applying <= commit <= last(), and stable <= storing <= last().
#[derive(Clone, Default)]
pub struct Log {
    /// The entry before the first one, as index and term.
    pub base: (u64, u64),
    pub entries: Vec<Entry>,
    pub commit: u64,
    pub storing: u64,
    pub stable: u64,
    pub applying: u64,
    pub applied: u64,
    /// A received snapshot that is not stable yet, and whether it is being stored.
    pub received: Option<(Snapshot, bool)>,
}

impl Log {
    pub fn last(&self) -> u64 { self.base.0 + self.entries.len() as u64 }

    pub fn last_term(&self) -> u64 { self.entries.last().map_or(self.base.1, |entry| entry.term) }

    pub fn term(&self, index: u64) -> Option<u64> {
        if index == self.base.0 { return Some(self.base.1); }
        self.entries.get(index.checked_sub(self.base.0 + 1)? as usize).map(|entry| entry.term)
    }

    /// The entries with an index in (`after`, `last`], as many as fit in `bytes_max`, but at least one.
    pub fn slice(&self, after: u64, last: u64, bytes_max: usize) -> Vec<Entry> {
        let mut bytes = 0;
        let fits = |entry: &&Entry| {
            bytes += entry.bytes();
            entry.index <= last && (bytes <= bytes_max || entry.index == after + 1)
        };
        self.entries.iter().skip(after.saturating_sub(self.base.0) as usize).take_while(fits).cloned().collect()
    }

    /// Appends an entry, after dropping any entries at its index or later.
    pub fn put(&mut self, entry: Entry) {
        assert!(entry.index > self.commit && entry.index <= self.last() + 1);
        (self.storing, self.stable) = (self.storing.min(entry.index - 1), self.stable.min(entry.index - 1));
        self.entries.truncate((entry.index - self.base.0 - 1) as usize);
        self.entries.push(entry);
    }

    /// The highest index up to `index` whose term is at most `term` or is unknown. Two logs may still agree there.
    pub fn agreeable(&self, index: u64, term: u64) -> u64 { (1..=index).rev().find(|index| self.term(*index) <= Some(term)).unwrap_or(0) }

    pub fn commit_to(&mut self, index: u64) {
        assert!(index <= self.last());
        self.commit = self.commit.max(index);
    }

    pub fn restore(&mut self, snapshot: &Snapshot) {
        (self.base, self.entries) = ((snapshot.index, snapshot.term), vec![]);
        (self.commit, self.storing, self.stable) = (snapshot.index, snapshot.index, snapshot.index);
    }

    pub fn compact(&mut self, index: u64) {
        if let Some(term) = self.term(index) {
            self.entries.drain(..(index - self.base.0) as usize);
            self.base = (index, term);
        }
    }
}
