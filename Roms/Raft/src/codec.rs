//! The bytes of packets and of the log: little-endian words of 64 bits, and byte strings after their length.
use crate::consensus::members::{Change, Config};
use crate::consensus::message::{Entry, Kind, Kind::*, Message, Snapshot};

const KINDS: [Kind; 10] = [App, AppResp, Vote, VoteResp, PreVote, PreVoteResp, Snap, Heartbeat, HeartbeatResp, TimeoutNow];

#[derive(Default)]
pub struct Writer(pub Vec<u8>);

impl Writer {
    pub fn words(&mut self, words: &[u64]) { self.0.extend(words.iter().flat_map(|word| word.to_le_bytes())) }

    /// Writes entries. Only the first step of a configuration change is written, because this program never uses joint consensus.
    pub fn entries(&mut self, entries: &[Entry]) {
        for entry in entries {
            let (step, id) = entry.change.as_ref().map_or(('\0', 0), |change| change.steps[0]);
            self.words(&[entry.term, entry.index, step as u64, id, entry.data.len() as u64]);
            self.0.extend(&entry.data);
        }
    }

    pub fn snapshot(&mut self, snapshot: &Snapshot) {
        for ids in [&snapshot.config.voters, &snapshot.config.learners] {
            self.words(&[ids.len() as u64]);
            self.words(ids);
        }
        self.words(&[snapshot.term, snapshot.index, snapshot.data.len() as u64]);
        self.0.extend(snapshot.data.iter());
    }
}

pub struct Reader<'a>(pub &'a [u8]);

impl<'a> Reader<'a> {
    pub fn take(&mut self, count: u64) -> Option<&'a [u8]> {
        let taken = self.0.get(..count.try_into().ok()?)?;
        self.0 = &self.0[taken.len()..];
        Some(taken)
    }

    pub fn word(&mut self) -> Option<u64> { Some(u64::from_le_bytes(self.take(8)?.try_into().ok()?)) }

    /// Reads entries until the input ends.
    pub fn entries(&mut self) -> Option<Vec<Entry>> {
        let mut entries = vec![];
        while !self.0.is_empty() {
            let (term, index, step, id) = (self.word()?, self.word()?, self.word()?, self.word()?);
            let change = (step != 0).then(|| Change { steps: vec![(step as u8 as char, id)], ..Change::default() });
            entries.push(Entry { term, index, change, data: self.bytes()?, ..Entry::default() });
        }
        Some(entries)
    }

    pub fn snapshot(&mut self) -> Option<Snapshot> {
        let config = Config { voters: self.ids()?, learners: self.ids()?, ..Config::default() };
        Some(Snapshot { config, term: self.word()?, index: self.word()?, data: self.bytes()?.into() })
    }

    fn ids(&mut self) -> Option<Vec<u64>> { (0..self.word()?).map(|_| self.word()).collect() }

    fn bytes(&mut self) -> Option<Vec<u8>> { self.word().and_then(|count| self.take(count)).map(Vec::from) }
}

pub fn encode(m: &Message) -> Vec<u8> {
    let mut out = Writer::default();
    out.words(&[m.kind as u64, m.from, m.to, m.term, m.index, m.log_term, m.commit, m.refusal.map_or(0, |hint| hint + 1)]);
    out.words(&[m.is_transfer as u64, m.snapshot.is_some() as u64]);
    if let Some(snapshot) = &m.snapshot { out.snapshot(snapshot); }
    out.entries(&m.entries);
    out.0
}

pub fn decode(bytes: &[u8]) -> Option<Message> {
    let mut r = Reader(bytes);
    Some(Message {
        kind: r.word().and_then(|code| KINDS.into_iter().find(|kind| *kind as u64 == code))?,
        from: r.word()?, to: r.word()?, term: r.word()?, index: r.word()?, log_term: r.word()?, commit: r.word()?,
        refusal: r.word()?.checked_sub(1),
        is_transfer: r.word()? != 0,
        snapshot: if r.word()? != 0 { Some(r.snapshot()?) } else { None },
        entries: r.entries()?,
    })
}
