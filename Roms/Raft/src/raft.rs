//! The program that users run, with the commands of ../README.md. It embeds and starts the program of the members.
mod address;
mod attached;
mod client;
#[path = "../../../samples/Guest/rust/cluster.rs"]
mod cluster;
mod group;
#[path = "../../../samples/Guest/rust/ww.rs"]
mod ww;

use std::time::Instant;
use ww::{Error, Result};
use {client::Client, group::Group};

const USAGE: &str = "usage: [start [MEMBERS [channels|topics]]] | get KEY | put KEY VALUE | status | shell | bench PUTS \
    | add NODE | remove NODE | replace NODE [NODE] | recover [NODE [confirm]] | upgrade | destroy | version";

/// Checks that the program has the given rights. If not, the error shows a command line that grants them.
fn require(grants: &[&str]) -> Result<()> {
    let session = cluster::Session::own()?;
    let missing: Vec<_> = grants.iter().copied().filter(|grant| !session.is_granted(grant)).collect();
    if missing.is_empty() { return Ok(()); }
    let is_plain = |word: &str| !word.is_empty() && word.chars().all(|one| one.is_ascii_alphanumeric() || "-_./".contains(one));
    let quote = |word: String| if is_plain(&word) { format!(" {}", word) } else { format!(" '{}'", word.replace('\'', "'\\''")) };
    let dashes = if std::env::args().any(|word| word.starts_with('-')) { " --" } else { "" };
    let words: String = std::env::args().skip(1).map(quote).collect();
    Err(Error(format!("not granted: {}; run: ww run --grant {} raft.wasm{}{}", missing.join(", "), grants.join(","), dashes, words)))
}

fn client() -> Result<Client> { require(&["anchors"]).and_then(|_| Client::new()) }

fn require_for(starter: &str, transport: Option<&str>) -> Result<()> {
    require(&["anchors", "channels", starter, "pubsub"][..if transport == Some("topics") { 4 } else { 3 }])
}

fn group(transport: Option<&str>) -> Result<Group> {
    require_for("detach", transport)?;
    let group = Group::open(transport)?;
    require_for("detach", Some(&group.transport)).map(|_| group)
}

fn start(count: Option<usize>, transport: Option<&str>) -> Result<()> {
    let session = cluster::Session::own()?;
    if session.is_granted("detach") || !session.is_granted("processes") { return group(transport)?.start(count); }
    require_for("processes", transport)?;
    attached::run(count, transport.unwrap_or("channels"))
}

fn status(mut client: Client) -> Result<()> {
    let all = client.statuses()?;
    let newest = all.iter().max_by_key(|one| one.commit).ok_or_else(client::no_group)?;
    for one in &all { println!("/{}/{} {}", one.peer, address::ANCHOR, one.summary); }
    for node in newest.voters.iter().chain(&newest.learners).map(|id| address::node_of(*id)) {
        if all.iter().all(|one| address::node_of(one.id) != node) { println!("/{}/{} does not answer", node, address::ANCHOR); }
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
        [] | ["start"] => start(None, None),
        ["start", count] => start(Some(cluster::number(count)?), None),
        ["start", count, transport @ ("channels" | "topics")] => start(Some(cluster::number(count)?), Some(transport)),
        ["add", node] => group(None)?.add(node),
        ["remove", node] => group(None)?.remove(node),
        ["replace", old] => group(None)?.replace(old, None),
        ["replace", old, new] => group(None)?.replace(old, Some(new)),
        ["recover"] => group(None)?.recover(None, false),
        ["recover", node] => group(None)?.recover(Some(node), false),
        ["recover", node, "confirm"] => group(None)?.recover(Some(node), true),
        ["upgrade"] => group(None)?.upgrade(),
        ["destroy"] => group(None)?.destroy(),
        ["get" | "put", key, ..] if key.contains(' ') => Err(Error("a key has no spaces".into())),
        ["get", _] => Ok(println!("{}", client()?.execute(&arguments.join(" "))?)),
        ["put", _, _] => client()?.execute(&arguments.join(" ")).map(drop),
        ["status"] => status(client()?),
        ["shell"] => shell(client()?),
        ["bench", puts] => bench(client()?, cluster::number(puts)?),
        ["version"] => Ok(print!("{}", include_str!("../VERSION"))),
        ["help"] => Ok(println!("{}", USAGE)),
        _ => Err(Error(USAGE.into())),
    })
}
