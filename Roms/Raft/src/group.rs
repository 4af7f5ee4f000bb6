//! Starts, changes and destroys the group. Each member is the detached program `raft/NODE`. A command that was interrupted can be repeated.
use crate::address::{self, node_of, ANCHOR};
use crate::client::{self, Client, Status, PAUSE};
use crate::cluster::{self, Program, ProgramStatus, Session};
use crate::ww::{Error, Result};
use std::time::{Duration, Instant};

pub const MEMBER: &[u8] = include_bytes!(env!("RAFT_MEMBER"));
/// The size of a member's folder: room for a full log, and for the checkpoint that replaces it.
const FOLDER_BYTES: u64 = 128 << 20;
pub const START_TIME: Duration = Duration::from_secs(60);

pub struct Group { session: Session, client: Client, programs: Vec<ProgramStatus>, pub transport: String }

impl Group {
    pub fn open(transport: Option<&str>) -> Result<Group> {
        let session = Session::own()?;
        let programs: Vec<_> = session.programs()?.into_iter().filter(|one| one.name == program_name(&one.node)).collect();
        let used = programs.first().and_then(|one| one.arguments.first()).map(String::as_str);
        if used.is_some() && transport.is_some() && used != transport { return Err(Error("a group is already running, with another transport".into())); }
        Ok(Group { transport: used.or(transport).unwrap_or("channels").into(), session, client: Client::new()?, programs })
    }

    pub fn start(&mut self, count: Option<usize>) -> Result<()> {
        let mut peers = self.members();
        if peers.is_empty() { self.client.require_no_group()?; }
        if let Some(down) = peers.iter().find(|peer| self.session.at(peer).is_err()) {
            let advice = "start that node, or 'replace' the member. If a majority is gone for good, see 'recover'";
            return Err(Error(format!("there is a group, and its node {} is down: {}", name_of(down), advice)));
        }
        let (existing, free) = (peers.len(), self.free()?);
        let count = count.unwrap_or((existing + free.len()).min(3).max(existing));
        if count == 0 || count > existing + free.len() { return Err(Error(format!("a group can have 1 to {} members here", existing + free.len()))); }
        if count < existing { return Err(Error(format!("a group is already running, with {} members; see 'remove'", existing))); }
        peers.extend(free.into_iter().take(count - existing));
        peers.sort();
        for peer in &peers { self.detach(peer)?; }
        let members = peers.iter().map(|peer| self.wait_for(peer)).collect::<Result<Vec<_>>>()?;
        // Only if all members answer is it certain that none has data.
        if members.iter().all(|member| member.term == 0) { self.client.tell(&members[0], "member-found")?; }
        members.iter().try_for_each(|member| self.admit(member))
    }

    pub fn add(&mut self, node: &str) -> Result<()> {
        let peer = choose(self.session.peers()?, node, "node")?;
        self.client.leader_status()?;
        self.detach(&peer)?;
        let member = self.wait_for(&peer)?;
        self.admit(&member)
    }

    pub fn remove(&mut self, node: &str) -> Result<()> {
        let (leader, name) = (self.client.leader_status()?, self.member(node)?);
        let staying: Vec<_> = leader.voters.iter().filter(|id| node_of(**id) != name).collect();
        if 2 * self.client.statuses()?.iter().filter(|one| staying.contains(&&one.id)).count() <= staying.len() {
            return Err(Error(format!("without {}, the group would have no majority; add a member first, or 'destroy' the group", name)));
        }
        self.dismiss(&name, None)?;
        self.delete(&name)
    }

    pub fn replace(&mut self, old: &str, new: Option<&str>) -> Result<()> {
        let old = self.member(old)?;
        let new = match new {
            Some(node) => choose(self.session.peers()?, node, "node")?,
            None => self.free()?.pop().unwrap_or_else(|| old.clone()),
        };
        self.session.at(&new).map_err(|failure| Error(format!("no node can take the new member: {}", failure)))?;
        if name_of(&new) == old { self.remove(&old).and_then(|_| self.add(&new)) } else { self.add(&new).and_then(|_| self.remove(&old)) }
    }

    /// Restarts the members with this version, one at a time.
    pub fn upgrade(&mut self) -> Result<()> {
        self.client.leader_status()?;
        for (peer, revision) in self.programs.iter().map(|one| (one.node.clone(), one.revision)).collect::<Vec<_>>() {
            self.put(&peer, revision)?;
            self.wait_for(&peer)?;
            self.client.leader_status()?;
            println!("upgraded /{}/{}", peer, ANCHOR);
        }
        Ok(())
    }

    /// Rebuilds the group from one member: the named one, or the one with the latest log. Unless confirmed, it only prints the loss.
    pub fn recover(&mut self, node: Option<&str>, is_confirmed: bool) -> Result<()> {
        if self.programs.is_empty() { return Err(client::no_group()); }
        // After a restart of its node, a member takes a moment to appear, and must not count as lost.
        for peer in self.members() { if self.session.at(&peer).is_ok() { self.wait_within(&peer, client::START_TIME).ok(); } }
        let mut survivors = self.client.statuses()?;
        survivors.retain(|one| one.term > 0 && self.programs.iter().any(|program| program.node == one.peer));
        survivors.sort_by_key(|one| (one.last, one.commit));
        let none = || Error("no running member has data; start the node of one, or 'destroy' the group".into());
        let latest = survivors.last().ok_or_else(none)?;
        if 2 * survivors.iter().filter(|one| latest.voters.contains(&one.id)).count() > latest.voters.len() {
            return Err(Error("a majority of the voters runs, so the group needs no recovery; see 'replace'".into()));
        }
        let peer = match node { Some(node) => choose(survivors.iter().map(|one| one.peer.clone()).collect(), node, "running member with data on")?, None => latest.peer.clone() };
        let others: Vec<_> = self.members().iter().filter(|other| **other != peer).map(|other| name_of(other)).collect();
        for one in &survivors { println!("{} has entries up to {}", name_of(&one.peer), one.last.map_or(one.commit, |last| last.1)); }
        println!("{} continues alone; puts that it never received are lost", name_of(&peer));
        for name in &others { println!("the member on {} is removed, with its folder", name); }
        if !is_confirmed {
            return Err(Error(format!("nothing was changed. If the others can come back, start them instead. Otherwise run: recover {} confirm", name_of(&peer))));
        }
        let mut survivor = self.wait_for(&peer)?;
        if survivor.last.is_none() {
            self.put(&peer, self.programs.iter().find(|one| one.node == peer).map_or(0, |one| one.revision))?;
            survivor = self.wait_for(&peer)?;
        }
        // Remove the other members first. A node that returns then starts none, so the old group cannot run beside the new one.
        others.iter().try_for_each(|name| self.delete(name))?;
        self.client.tell(&survivor, "member-recover")?;
        if self.client.leader_status()?.voters.iter().any(|id| *id == survivor.id || node_of(*id) != name_of(&peer)) {
            return Err(Error("the old members are still running; stop their nodes, and try again".into()));
        }
        Ok(println!("recovered /{}/{}; 'start' or 'add' gives it further members", peer, ANCHOR))
    }

    pub fn destroy(&mut self) -> Result<()> {
        if self.programs.is_empty() { return Err(client::no_group()); }
        self.members().iter().try_for_each(|peer| self.delete(&name_of(peer)))
    }

    fn members(&self) -> Vec<String> { self.programs.iter().map(|one| one.node.clone()).collect() }

    /// Resolves a text to the name of a member's node. It also searches the configuration, because the program may have been removed.
    fn member(&mut self, node: &str) -> Result<String> {
        let leader = self.client.leader_status()?;
        let names = self.members().into_iter().map(|peer| name_of(&peer)).chain(leader.voters.into_iter().chain(leader.learners).map(node_of));
        choose(names.collect(), node, "member on")
    }

    /// The nodes that answer, and have no member.
    fn free(&self) -> Result<Vec<String>> {
        Ok(self.session.peers()?.into_iter().filter(|peer| !self.members().contains(peer) && self.session.at(peer).is_ok()).collect())
    }

    fn detach(&self, peer: &str) -> Result<()> { if self.programs.iter().any(|one| one.node == peer) { Ok(()) } else { self.put(peer, 0) } }

    fn put(&self, node: &str, revision: u64) -> Result<()> {
        let (name, arguments) = (&program_name(node), &[self.transport.as_str()]);
        let grants = &["anchors=/raft/*", "channels", "pubsub=raft/*"][..if self.transport == "topics" { 3 } else { 2 }];
        let program = Program { name, arguments, grants, node, anchor: ANCHOR, folder_bytes: FOLDER_BYTES, ..Program::default() };
        self.session.update_program(MEMBER, &program, revision)?.then_some(()).ok_or_else(|| Error(format!("{} has just changed; try again", name)))
    }

    fn wait_for(&mut self, peer: &str) -> Result<Status> { self.wait_within(peer, START_TIME) }

    fn wait_within(&mut self, peer: &str, time: Duration) -> Result<Status> {
        let (began, name) = (Instant::now(), program_name(peer));
        loop {
            // Trust a status only once the program runs: until then, the previous member on the same node could answer.
            let problem = self.session.programs()?.into_iter().filter(|one| one.name == name).flat_map(|one| one.problems).next();
            if problem.is_none() {
                if let Some(status) = self.client.statuses()?.into_iter().find(|one| one.peer == peer) { return Ok(status); }
            }
            if began.elapsed() > time {
                return Err(Error(format!("{0}: {1}; see 'ww program logs {0}'", name, problem.as_deref().unwrap_or("it does not answer"))));
            }
            std::thread::sleep(PAUSE);
        }
    }

    fn admit(&mut self, member: &Status) -> Result<()> {
        self.dismiss(&node_of(member.id), Some(member.id))?;
        self.client.execute(&format!("member-add {}", member.id))?;
        Ok(println!("started /{}/{}", member.peer, ANCHOR))
    }

    /// Removes a node's member ids from the configuration, except `kept`. A member that lost its folder has left its old id there.
    fn dismiss(&mut self, name: &str, kept: Option<u64>) -> Result<()> {
        let leader = self.client.leader_status()?;
        let mut ids = leader.voters.into_iter().chain(leader.learners).filter(|id| node_of(*id) == name && Some(*id) != kept);
        ids.try_for_each(|id| self.client.execute(&format!("member-remove {}", id)).map(drop))
    }

    fn delete(&mut self, name: &str) -> Result<()> {
        self.session.remove_program(&program_name(name))?;
        self.programs.retain(|one| one.name != program_name(name));
        for path in ["request", "response"].map(|channel| address::channel(name, channel)) {
            // Skip a dead node: its anchors (named slots in its memory) are gone with it.
            if let Ok(Some(channel)) = self.session.load(&path) {
                self.session.clear(&path)?;
                cluster::close(&channel).post()?;
            }
        }
        Ok(println!("removed /{}/{}", name, ANCHOR))
    }
}

fn program_name(node: &str) -> String { format!("raft/{}", name_of(node)) }

/// The name of a node: the low 40 bits of its base 58 peer id, in hexadecimal. A text that is already a name is only lower-cased.
pub fn name_of(node: &str) -> String {
    const DIGITS: &str = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    if node.len() <= address::NODE_BITS as usize / 4 { return node.to_lowercase(); }
    node_of(node.chars().fold(0u64, |number, digit| number.wrapping_mul(58).wrapping_add(DIGITS.find(digit).unwrap_or(0) as u64)))
}

/// Finds a node by its name, its peer id, or a path that starts with either.
fn choose(nodes: Vec<String>, text: &str, what: &str) -> Result<String> {
    let name = name_of(text.trim_start_matches('/').split('/').next().unwrap_or(""));
    nodes.into_iter().find(|node| name_of(node) == name).ok_or_else(|| Error(format!("there is no {} {}; see 'status' and 'ww ls'", what, text)))
}
