//! Raft as a program (samples/Guest/README.md). This outer program starts the members on some nodes, and is also their client.
#[path = "../cluster.rs"]
mod cluster;
#[path = "../ww.rs"]
mod ww;

use cluster::{Session, Stored};
use std::time::{Duration, Instant, UNIX_EPOCH};
use std::{cell::Cell, collections::BTreeMap, rc::Rc};
use ww::{Cap, Error, Result};

const MEMBER: &[u8] = include_bytes!(env!("RAFT_MEMBER"));
const VERSION: &str = "0.1.0";
const USAGE: &str = "usage: [start [MEMBERS [channels|topics]]] | get KEY | put KEY VALUE | status | shell | bench PUTS";
const CHANNEL_ITEMS: u32 = 1024;
const STATUS_TIME: Duration = Duration::from_secs(2);
const COMMAND_TIME: Duration = Duration::from_secs(5);
const SEARCH_TIME: Duration = Duration::from_secs(20);

fn anchor(peer: &str) -> String { format!("/{}/raft/{}", peer, VERSION) }

fn start(count: Option<usize>, transport: &str) -> Result<()> {
    let session = Session::own()?;
    if Client::find()?.statuses()?.iter().any(Option::is_some) { return Err(Error("a group is already running".into())); }
    let mut nodes: Vec<_> = session.peers()?.iter().filter_map(|peer| Some((anchor(peer), session.at(peer).ok()?))).collect();
    let count = count.unwrap_or(nodes.len().min(3));
    if count == 0 || count > nodes.len() { return Err(Error(format!("a group can have 1 to {} members here", nodes.len()))); }
    // All members end if this program loses its own node, so that node is the last choice.
    nodes.sort_by_key(|(_, node)| node.server == session.server);
    nodes.truncate(count);
    for (path, node) in &nodes {
        for name in ["request", "response"] { node.store(&format!("{}/{}", path, name), Stored::Capability, &node.channel(CHANNEL_ITEMS)?)?; }
    }
    let group = UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos().to_string();
    let mut members = vec![];
    for (id, (path, node)) in nodes.iter().enumerate() {
        let id = id.to_string();
        let arguments: Vec<&str> = [transport, &group, &id].into_iter().chain(nodes.iter().map(|(path, _)| path.as_str())).collect();
        let process = node.exec(MEMBER, &arguments, if transport == "topics" { &["anchors", "pubsub"] } else { &["anchors"] })?;
        node.store(path, Stored::Process, &process)?;
        println!("started {}", path);
        members.push((process, path));
    }
    let mut running = members.iter().map(|(process, path)| Ok((cluster::wait(process).post()?, path))).collect::<Result<BTreeMap<_, _>>>()?;
    while 2 * running.len() > count {
        if let Some(path) = ww::turn()?.and_then(|call| running.remove(&call)) { println!("lost {}", path); }
    }
    Err(Error("the group has lost its majority".into()))
}

type Reply = Rc<Cell<Option<String>>>;

struct Client {
    members: Vec<(String, Cap)>,
    leader: Option<usize>,
    /// Whether a node did not answer the search.
    is_partial: bool,
}

impl Client {
    fn find() -> Result<Client> {
        let session = Session::own()?;
        let mut client = Client { members: vec![], leader: None, is_partial: false };
        for peer in session.peers()? {
            match session.load_within(&(anchor(&peer) + "/request"), COMMAND_TIME) {
                Ok(requests) => client.members.extend(requests.map(|requests| (anchor(&peer), requests))),
                Err(_) => client.is_partial = true,
            }
        }
        Ok(client)
    }

    fn open() -> Result<Client> {
        Some(Client::find()?).filter(|client| !client.members.is_empty()).ok_or_else(|| Error("there is no group; start one first".into()))
    }

    /// Sends a command to some members, each with a capability for the reply. Returns early if one says that it leads and `is_search` is set.
    fn ask(members: &[(String, Cap)], command: &str, time: Duration, is_search: bool) -> Result<Vec<Option<String>>> {
        let cells: Vec<Reply> = members.iter().map(|_| Reply::default()).collect();
        for ((_, requests), cell) in members.iter().zip(cells.clone()) {
            let reply_to = ww::serve(move |reply| Ok(cell.set(Some(String::from_utf8_lossy(&reply.params().data(0)).into()))));
            cluster::send(requests, |value| drop(value.init(0, 0, 3).set_data(0, command.as_bytes()).set_cap(1, &reply_to))).post()?;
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

    fn statuses(&self) -> Result<Vec<Option<String>>> { Client::ask(&self.members, "status", STATUS_TIME, false) }

    /// A put is repeated only if it certainly had no effect.
    fn execute(&mut self, command: &str) -> Result<String> {
        let began = Instant::now();
        while began.elapsed() < SEARCH_TIME {
            if let Some(leader) = self.leader {
                let reply = Client::ask(&self.members[leader..=leader], command, COMMAND_TIME, false)?.remove(0);
                let reply = reply.unwrap_or_else(|| "unknown outcome: the leader did not answer".into());
                if let Some(value) = reply.strip_prefix("ok ") { return Ok(value.into()); }
                self.leader = None;
                if !reply.starts_with("retry") && !(reply.starts_with("unknown") && command.starts_with("get")) { return Err(Error(reply)); }
            }
            self.leader = Client::ask(&self.members, "status", STATUS_TIME, true)?.iter().position(leads);
            if self.leader.is_none() { std::thread::sleep(Duration::from_millis(100)); }
            if self.leader.is_none() && self.is_partial { *self = Client::find()?; }
        }
        Err(Error("the group has no leader; see 'status'".into()))
    }
}

fn leads(status: &Option<String>) -> bool { status.as_ref().map_or(false, |text| text.starts_with("ok leader")) }

fn status(client: Client) -> Result<()> {
    for ((path, _), status) in client.members.iter().zip(client.statuses()?) {
        println!("{} {}", path, status.as_deref().unwrap_or("does not answer").trim_start_matches("ok "));
    }
    Ok(())
}

/// Answers each line of the input with one line.
fn shell(mut client: Client) -> Result<()> {
    for line in std::io::stdin().lines().map_while(|line| line.ok()) {
        println!("{}", client.execute(&line).map_or_else(|failure| failure.0, |value| format!("ok {}", value)));
    }
    Ok(())
}

fn bench(mut client: Client, puts: u32) -> Result<()> {
    client.execute("get bench")?;
    let began = Instant::now();
    for i in 0..puts { client.execute(&format!("put bench {}", i))?; }
    Ok(println!("{} puts, one at a time: {} us each", puts, (began.elapsed() / puts.max(1)).as_micros()))
}

fn main() {
    cluster::main("raft", |arguments| match arguments {
        [] | ["start"] => start(None, "channels"),
        ["start", count] => start(Some(cluster::number(count)?), "channels"),
        ["start", count, transport @ ("channels" | "topics")] => start(Some(cluster::number(count)?), transport),
        ["get" | "put", key, ..] if key.contains(' ') => Err(Error("a key has no spaces".into())),
        ["get", _] => Ok(println!("{}", Client::open()?.execute(&arguments.join(" "))?)),
        ["put", _, _] => Client::open()?.execute(&arguments.join(" ")).map(drop),
        ["status"] => status(Client::open()?),
        ["shell"] => shell(Client::open()?),
        ["bench", puts] => bench(Client::open()?, cluster::number(puts)?),
        _ => Err(Error(USAGE.into())),
    })
}
