//! The text forms of the scenario files.
use crate::consensus::members::Config;
use crate::consensus::message::{Entry, Message, Snapshot};
use crate::consensus::ready::{Ready, APPEND_THREAD, APPLY_THREAD};
use crate::consensus::Raft;

fn only(is_shown: bool, text: &str) -> &str { if is_shown { text } else { "" } }

fn number(label: &str, value: u64) -> String { only(value != 0, &format!("{}{}", label, value)).into() }

fn section(title: &str, body: &str) -> String { [only(!body.is_empty(), title), body].concat() }

fn list(ids: &[u64]) -> String { ids.iter().map(u64::to_string).collect::<Vec<_>>().join(" ") }

pub fn indent(text: &str) -> String { text.lines().map(|line| format!("  {}\n", line)).collect() }

pub fn entries(entries: &[Entry]) -> String {
    let content = |entry: &Entry| match &entry.change {
        None => format!("Normal \"{}\"", String::from_utf8_lossy(&entry.data)),
        Some(c) => c.steps.iter().fold(format!("ConfChange{}", only(!c.is_version1, "V2")), |text, (step, id)| format!("{} {}{}", text, step, id)),
    };
    entries.iter().map(|entry| format!("{}/{} Entry{}\n", entry.term, entry.index, content(entry))).collect()
}

fn snapshot(snapshot: &Option<Snapshot>) -> String {
    snapshot.as_ref().map_or(String::new(), |Snapshot { index, term, config: c, .. }| format!(
        "Index:{} Term:{} ConfState:Voters:[{}] VotersOutgoing:[{}] Learners:[{}] LearnersNext:[{}] AutoLeave:{}",
        index, term, list(&c.voters), list(&c.outgoing), list(&c.learners), list(&c.next_learners), c.auto_leave))
}

pub fn message(m: &Message, vote: u64, responses: &[Message]) -> String {
    let name = |id| match id { APPEND_THREAD => "AppendThread".into(), APPLY_THREAD => "ApplyThread".into(), _ => format!("{:x}", id) };
    let mut text = format!("{}->{} Msg{:?} Term:{} Log:{}/{}", name(m.from), name(m.to), m.kind, m.term, m.log_term, m.index);
    if let Some(hint) = m.refusal { text += &format!(" Rejected (Hint: {})", hint); }
    text += &(number(" Commit:", m.commit) + &number(" Vote:", vote));
    match m.entries.len() {
        0 => {}
        1 => text += &format!(" Entries:[{}]", entries(&m.entries).trim_end()),
        _ => text += &format!(" Entries:[\n{}]", indent(&entries(&m.entries))),
    }
    text += &section("\n  Snapshot: ", &snapshot(&m.snapshot));
    if !responses.is_empty() { text += &format!(" Responses:[\n{}]", indent(&messages(responses))); }
    text + "\n"
}

pub fn messages(messages: &[Message]) -> String { messages.iter().map(|m| message(m, 0, &[])).collect() }

pub fn ready(ready: &Ready, messages: &str) -> String {
    let mut text = ready.soft.map_or(String::new(), |(leader, role)| format!("Lead:{} State:State{:?}\n", leader, role));
    if let Some((term, vote, commit)) = ready.hard { text += &format!("HardState Term:{}{} Commit:{}\n", term, number(" Vote:", vote), commit); }
    text += &(section("Entries:\n", &entries(&ready.entries)) + &section("Snapshot ", &snapshot(&ready.snapshot)));
    text += &(section("\nCommittedEntries:\n", &entries(&ready.committed)) + &section("\nMessages:\n", messages));
    if text.is_empty() { "<empty Ready>\n".into() } else { format!("Ready MustSync={}:\n{}", ready.must_sync, text) }
}

pub fn config(c: &Config) -> String {
    let parts = [("voters=", &c.voters), ("&&", &c.outgoing), (" learners=", &c.learners), (" learners_next=", &c.next_learners)];
    parts.map(|(name, ids)| only(!ids.is_empty(), &format!("{}({})", name, list(ids))).to_string()).concat() + only(c.auto_leave, " autoleave") + "\n"
}

pub fn progress(raft: &Raft) -> String {
    raft.peers.iter().map(|(id, p)| {
        format!("{}: State{:?} match={} next={}", id, p.flow, p.matched, p.next)
            + only(raft.config.learners.contains(id), " learner") + only(p.is_paused(), " paused") + &number(" pendingSnap=", p.snapshot)
            + only(!p.is_active, " inactive") + &number(" inflight=", p.inflight.len() as u64)
            + only(p.inflight.len() >= raft.options.inflight_max.max(1), "[full]") + "\n"
    }).collect()
}
