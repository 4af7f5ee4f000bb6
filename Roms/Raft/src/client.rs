//! Finds the members through their anchors (named slots in the memory of their nodes), and sends commands to their leader.
use crate::address;
use crate::cluster::{self, Session};
use crate::ww::{self, Cap, Error, Result};
use std::time::{Duration, Instant};
use std::{cell::Cell, rc::Rc};

pub const PAUSE: Duration = Duration::from_millis(100);
const STATUS_TIME: Duration = Duration::from_secs(2);
const COMMAND_TIME: Duration = Duration::from_secs(5);
const SEARCH_TIME: Duration = Duration::from_secs(20);
/// How long the members of nodes that have just started may take to appear.
pub const START_TIME: Duration = Duration::from_secs(5);

type Reply = Rc<Cell<Option<String>>>;

/// What a member says about itself.
pub struct Status {
    pub peer: String,
    pub summary: String,
    pub term: u64,
    pub commit: u64,
    pub id: u64,
    pub voters: Vec<u64>,
    pub learners: Vec<u64>,
    /// The term and the index of its last entry; none for a member of version 0.2.
    pub last: Option<(u64, u64)>,
}

impl Status {
    fn parse(peer: &str, reply: &str) -> Option<Status> {
        let field = |name| reply.split(' ').skip_while(|word| *word != name).nth(1);
        let number = |name| field(name)?.parse().ok();
        let ids = |name| Some(field(name)?.split(',').filter_map(|id| id.parse().ok()).collect());
        let summary = reply.strip_prefix("ok ")?.split(" id ").next()?.into();
        let last = number("last-term").zip(number("last"));
        Some(Status { peer: peer.into(), summary, last, term: number("term")?, commit: number("commit")?, id: number("id")?, voters: ids("voters")?, learners: ids("learners")? })
    }
}

pub struct Client {
    session: Session,
    peers: Vec<String>,
    /// The peer id and the channel of each member.
    members: Vec<(String, Cap)>,
    leader: Option<usize>,
}

impl Client {
    pub fn new() -> Result<Client> {
        let session = Session::own()?;
        Ok(Client { peers: session.peers()?, session, members: vec![], leader: None })
    }

    /// The members that answer.
    pub fn statuses(&mut self) -> Result<Vec<Status>> {
        self.find()?;
        let replies = Client::ask(&self.members, "status", STATUS_TIME, false)?;
        Ok(self.members.iter().zip(replies).filter_map(|((peer, _), reply)| Status::parse(peer, &reply?)).collect())
    }

    /// Fails if any member answers, even one of an earlier version of this program.
    pub fn require_no_group(&mut self) -> Result<()> {
        self.find()?;
        let replies = Client::ask(&self.members, "status", STATUS_TIME, false)?;
        if replies.iter().any(Option::is_some) { Err(Error("a group is already running".into())) } else { Ok(()) }
    }

    pub fn leader_status(&mut self) -> Result<Status> {
        // Only a leader with a majority answers a read.
        self.execute("get status")?;
        Status::parse("", &format!("ok {}", self.execute("status")?)).ok_or_else(|| Error("the group is of another version".into()))
    }

    /// Sends a verb to one member, with that member's id as its argument. The reply is ignored; the next status shows the effect.
    pub fn tell(&self, receiver: &Status, verb: &str) -> Result<()> {
        let member: Vec<_> = self.members.iter().filter(|(peer, _)| *peer == receiver.peer).cloned().collect();
        Client::ask(&member, &format!("{} {}", verb, receiver.id), COMMAND_TIME, false).map(drop)
    }

    /// Sends a command to the leader, and retries it. A put is repeated only if it certainly had no effect.
    pub fn execute(&mut self, command: &str) -> Result<String> {
        let began = Instant::now();
        while began.elapsed() < if self.members.is_empty() { START_TIME } else { SEARCH_TIME } {
            if self.leader.is_none() { self.find_leader()?; }
            if let Some(leader) = self.leader {
                let reply = Client::ask(&self.members[leader..=leader], command, COMMAND_TIME, false)?.remove(0);
                let reply = reply.unwrap_or_else(|| "unknown outcome: the leader did not answer".into());
                if let Some(value) = reply.strip_prefix("ok ") { return Ok(value.into()); }
                self.leader = None;
                if !reply.starts_with("retry") && (!reply.starts_with("unknown") || command.starts_with("put")) { return Err(Error(reply)); }
            }
            std::thread::sleep(PAUSE);
        }
        Err(if self.members.is_empty() { no_group() } else { Error("the group has no leader, or cannot do that now; see 'status'".into()) })
    }

    /// Asks the known members first, because a search of all nodes waits for those that do not respond.
    fn find_leader(&mut self) -> Result<()> {
        let ask = |members: &[(String, Cap)]| Client::ask(members, "status", STATUS_TIME, true).map(|replies| replies.iter().position(leads));
        self.leader = ask(&self.members)?;
        if self.leader.is_none() {
            self.find()?;
            self.leader = ask(&self.members)?;
        }
        Ok(())
    }

    /// Looks up the request channel of the member on each node. Fails if no node answers.
    fn find(&mut self) -> Result<()> {
        // Keep the old list on failure: the other nodes can still be reachable after the first node of this program has failed.
        if let Ok(peers) = self.session.peers() { self.peers = peers; }
        let mut found: Vec<_> = self.peers.iter().map(|peer| self.session.load_within(&address::channel(peer, "request"), COMMAND_TIME)).collect();
        if found.iter().all(Result::is_err) { found.pop().transpose()?; }
        self.members = self.peers.iter().zip(found).filter_map(|(peer, channel)| Some((peer.clone(), channel.ok()??))).collect();
        Ok(self.leader = None)
    }

    /// Sends a command to some members, each with a capability for the reply. Returns early if one says that it leads and `is_search` is set.
    fn ask(members: &[(String, Cap)], command: &str, time: Duration, is_search: bool) -> Result<Vec<Option<String>>> {
        let cells: Vec<Reply> = members.iter().map(|_| Reply::default()).collect();
        for ((_, requests), cell) in members.iter().zip(cells.clone()) {
            let reply_to = ww::serve(move |reply| Ok(cell.set(Some(String::from_utf8_lossy(&reply.params().data(0)).into()))));
            cluster::send(requests, |value| { value.init(0, 0, 3).set_data(0, command.as_bytes()).set_cap(1, &reply_to); }).post()?;
        }
        let (began, mut replies) = (Instant::now(), vec![None; cells.len()]);
        // A capability that was released without a call will get no reply.
        let is_open = |(reply, cell): (&Option<String>, &Reply)| reply.is_none() && Rc::strong_count(cell) > 1;
        while began.elapsed() < time && replies.iter().zip(&cells).any(is_open) && !(is_search && replies.iter().any(leads)) {
            ww::turn_within(time.saturating_sub(began.elapsed()))?;
            for (reply, cell) in replies.iter_mut().zip(&cells) { *reply = cell.take().or(reply.take()); }
        }
        Ok(replies)
    }
}

pub fn no_group() -> Error { Error("there is no group, or none of its members runs; start one first, or see 'ww program ls'".into()) }

fn leads(status: &Option<String>) -> bool { status.as_ref().map_or(false, |text| text.starts_with("ok leader")) }
