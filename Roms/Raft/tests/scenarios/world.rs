//! The environment of an interaction: members with their storage, and messages under way.
use super::{text, Case};
use crate::consensus::members::{Config, Flow};
use crate::consensus::message::{Kind::*, Message, Snapshot};
use crate::consensus::ready::{APPEND_THREAD, APPLY_THREAD};
use crate::consensus::{log::Log, Options, Raft, Role};

const STEPS: [&str; 4] = ["handling Ready", "receiving messages", "processing append thread", "processing apply thread"];

struct Work { order: Message, vote: u64, responses: Vec<Message> }

struct Node { raft: Raft, disk: Log, work: Vec<Work>, has_lease_reads: bool }

#[derive(Default)]
pub struct World { nodes: Vec<Node>, network: Vec<Message>, is_quiet: bool }

impl Node {
    fn perform(&mut self, order: Message) {
        if let Some(snapshot) = &order.snapshot { self.disk.restore(snapshot); }
        for entry in order.entries {
            if order.kind == StorageAppend {
                if entry.index > self.disk.base.0 { self.disk.put(entry); }
                continue;
            }
            (self.raft.snapshot.index, self.raft.snapshot.term) = (entry.index, entry.term);
            if entry.change.map(|change| self.raft.apply_change(&change)).is_some() { self.raft.snapshot.config = self.raft.config.clone(); }
        }
    }
}

impl World {
    pub fn run(&mut self, case: &Case) -> String {
        let mut text = self.command(case).map_or_else(String::from, |text| if self.is_quiet { String::new() } else { text });
        if case.words[0] != "propose-conf-change" { case.input.lines().for_each(|line| text += &self.run(&Case::new(line, ""))); }
        text
    }

    fn node(&mut self, id: u64) -> &mut Node { &mut self.nodes[id as usize - 1] }

    fn command(&mut self, case: &Case) -> Result<String, &'static str> {
        let ids: Vec<u64> = case.words.iter().filter_map(|word| word.parse().ok()).chain(case.numbers("from")).collect();
        match case.words[0].as_str() {
            "add-nodes" => (0..ids[0]).for_each(|_| self.add(case)),
            "log-level" => self.is_quiet = case.words[1].eq_ignore_ascii_case("none"),
            "stabilize" if case.value("log-level") == "none" => drop(self.stabilize(&ids)),
            "stabilize" => return Ok(self.stabilize(&ids)),
            "process-ready" => return Ok(self.each(&ids, 0, "<empty Ready>")),
            "process-append-thread" => return Ok(self.each(&ids, 2, "no append work to perform")),
            "process-apply-thread" => return Ok(self.each(&ids, 3, "no apply work to perform")),
            "deliver-msgs" => {
                let mut text = String::new();
                for word in &case.words {
                    let receivers = word.trim_start_matches("drop=").split(',').filter_map(|id| id.parse().ok());
                    receivers.for_each(|id| text += &self.deliver(id, case.value("type"), word.starts_with("drop=")));
                }
                return Ok(if text.is_empty() { "no messages".into() } else { text });
            }
            "raft-state" => return Ok(self.nodes.iter().map(|Node { raft: r, .. }| {
                format!("{}: State{:?} ({}Voter) Term:{} Lead:{}\n", r.id, r.role, if r.config.votes(r.id) { "" } else { "Non-" }, r.term, r.leader)
            }).collect()),
            _ => return self.command_of_node(case, &ids),
        }
        Ok(String::new())
    }

    fn command_of_node(&mut self, case: &Case, ids: &[u64]) -> Result<String, &'static str> {
        let Node { raft, disk, has_lease_reads, .. } = &mut self.nodes[ids[0] as usize - 1];
        match case.words[0].as_str() {
            "campaign" => raft.campaign(false),
            "propose" => raft.propose(case.words[2].replace('"', "\\\"").into(), None)?,
            "propose-conf-change" => {
                let is_joint = case.value("transition").ends_with("plicit") || case.input.split_whitespace().count() > 1;
                raft.propose(vec![], Some(case.change(is_joint.then(|| case.value("transition") != "explicit"))))?
            }
            "set-randomized-election-timeout" => raft.timeout = case.numbers("timeout")[0],
            "tick-election" => (0..raft.options.election_ticks).for_each(|_| raft.tick()),
            "tick-heartbeat" => raft.tick(),
            "transfer-leadership" => raft.step(Message { from: case.numbers("to")[0], ..TransferLeader.to(0) })?,
            "forget-leader" => if raft.role == Role::Follower && !*has_lease_reads { raft.leader = 0 },
            "report-unreachable" => if raft.peers.get(&ids[1]).map(|peer| peer.flow) == Some(Flow::Replicate) { raft.peer(ids[1]).become_probe() },
            "status" => if raft.role == Role::Leader { return Ok(text::progress(raft)) },
            "send-snapshot" => {
                self.network.push(Message { from: raft.id, term: raft.term, snapshot: Some(raft.snapshot.clone()), ..Snap.to(ids[1]) });
                return Ok(text::messages(&self.network[self.network.len() - 1..]));
            }
            "compact" if ids[1] <= disk.base.0 => return Err("requested index is unavailable due to compaction"),
            "compact" | "raft-log" => {
                if let Some(index) = ids.get(1) { [&mut *disk, &mut raft.log].into_iter().for_each(|log| log.compact(*index)); }
                if disk.entries.is_empty() { return Ok(format!("log is empty: first index={}, last index={}", disk.last() + 1, disk.last())); }
                return Ok(text::entries(&disk.entries));
            }
            _ => return Err("unknown command"),
        }
        Ok(String::new())
    }

    fn add(&mut self, case: &Case) {
        let limit = |key| case.value(key).parse().unwrap_or(usize::MAX);
        let options = Options {
            election_ticks: 3, heartbeat_ticks: 1, message_bytes_max: usize::MAX, applying_bytes_max: limit("max-committed-size-per-ready"),
            inflight_max: limit("inflight"), pre_vote: case.flag("prevote"), check_quorum: case.flag("checkquorum"),
            step_down_on_removal: case.flag("step-down-on-removal"), trusts_changes: case.flag("disable-conf-change-validation"),
            is_async: case.flag("async-storage-writes"),
        };
        let config = Config { voters: case.numbers("voters"), learners: case.numbers("learners"), ..Config::default() };
        let index: u64 = case.value("index").parse().unwrap_or(0);
        let raft = Raft::new(self.nodes.len() as u64 + 1, options, Snapshot { index, term: index.min(1), config, ..Snapshot::default() }, 0);
        self.nodes.push(Node { disk: raft.log.clone(), raft, work: vec![], has_lease_reads: case.value("read-only") == "lease-based" });
    }

    fn each(&mut self, ids: &[u64], step: usize, idle: &str) -> String {
        ids.iter().map(|id| {
            let text = self.step(*id, step).unwrap_or_else(|| idle.into());
            if ids.len() > 1 { format!("> {} {}\n{}", id, STEPS[step], text::indent(&text)) } else { text }
        }).collect()
    }

    fn stabilize(&mut self, ids: &[u64]) -> String {
        let (mut all, ids) = (String::new(), if ids.is_empty() { (1..=self.nodes.len() as u64).collect() } else { ids.to_vec() });
        loop {
            let before = all.len();
            for (step, id) in (0..STEPS.len()).flat_map(|step| ids.iter().map(move |id| (step, *id))) {
                let text: String = std::iter::from_fn(|| self.step(id, step)).take(if step < 2 { 1 } else { usize::MAX }).collect();
                if !text.is_empty() { all += &format!("> {} {}\n{}", id, STEPS[step], text::indent(&text)); }
            }
            if all.len() == before { return all; }
        }
    }

    fn step(&mut self, id: u64, step: usize) -> Option<String> {
        match step {
            0 => self.handle_ready(id),
            1 => Some(self.deliver(id, "", false)),
            _ => {
                let node = self.node(id);
                let work = node.work.remove(node.work.iter().position(|work| (work.order.kind == StorageAppend) == (step == 2))?);
                let text = format!("Processing:\n{}Responses:\n{}", text::message(&work.order, work.vote, &[]), text::messages(&work.responses));
                node.perform(work.order);
                self.network.extend(work.responses);
                Some(text)
            }
        }
    }

    fn handle_ready(&mut self, from: u64) -> Option<String> {
        let node = &mut self.nodes[from as usize - 1];
        let ready = node.raft.ready()?;
        let ((term, vote, commit), entries, snapshot) = (ready.hard.unwrap_or_default(), ready.entries.clone(), ready.snapshot.clone());
        let order = Message { from, term, commit, entries, snapshot, ..StorageAppend.to(APPEND_THREAD) };
        let append = ready.needs_append().then(|| Work { order, vote, responses: ready.after_append.clone() });
        let order = Message { from, entries: ready.committed.clone(), ..StorageApply.to(APPLY_THREAD) };
        let apply = ready.after_apply.clone().map(|response| Work { order, vote: 0, responses: vec![response] });
        let (mut sent, mut orders, mut responses) = (ready.messages.clone(), String::new(), vec![]);
        for work in append.into_iter().chain(apply) {
            if node.raft.options.is_async {
                orders += &text::message(&work.order, work.vote, &work.responses);
                node.work.push(work);
            } else {
                node.perform(work.order);
                responses.extend(work.responses);
            }
        }
        responses.into_iter().for_each(|m| if m.to == from { drop(node.raft.step(m)) } else { sent.push(m) });
        let text = text::ready(&ready, &(text::messages(&sent) + &orders));
        self.network.extend(sent);
        Some(text)
    }

    fn deliver(&mut self, to: u64, kind: &str, is_dropped: bool) -> String {
        let mut text = String::new();
        for m in std::mem::take(&mut self.network) {
            let is_local = m.from == m.to || m.from >= APPLY_THREAD;
            if m.to != to || (is_dropped && is_local) || !(kind.is_empty() || kind == format!("Msg{:?}", m.kind)) {
                self.network.push(m);
            } else if is_dropped {
                text += &format!("dropped: {}", text::message(&m, 0, &[]));
            } else {
                text += &text::message(&m, 0, &[]);
                if let Err(error) = self.node(to).raft.receive(m) { text += &format!("{}\n", error); }
            }
        }
        text
    }
}
