//! Runs a group without the right `detach`. Its members are child processes that keep their data in memory, and end with this program.
use crate::address::ANCHOR;
use crate::client::{Client, PAUSE};
use crate::cluster::{self, Session, Stored};
use crate::group::{name_of, MEMBER, START_TIME};
use crate::ww::{self, Error, Result};
use std::{collections::BTreeMap, time::Instant};

/// Starts the members, and returns an error once the group has lost its majority.
pub fn run(count: Option<usize>, transport: &str) -> Result<()> {
    let (session, mut client) = (Session::own()?, Client::new()?);
    client.require_no_group()?;
    let mut nodes: Vec<_> = session.peers()?.into_iter().filter_map(|peer| session.at(&peer).ok().map(|node| (peer, node))).collect();
    let count = count.unwrap_or(nodes.len().min(3));
    if count == 0 || count > nodes.len() { return Err(Error(format!("a group can have 1 to {} members here", nodes.len()))); }
    // All members end if the node that runs this program fails, so choose that node last.
    nodes.sort_by_key(|(_, node)| node.server == session.server);
    let grants = &["anchors", "channels", "pubsub"][..if transport == "topics" { 3 } else { 2 }];
    let mut members = vec![];
    for (peer, node) in &nodes[..count] {
        let (process, path) = (node.exec(MEMBER, &[transport, &name_of(peer)], grants)?, format!("/{}/{}", peer, ANCHOR));
        node.store(&path, Stored::Process, &process)?;
        members.push((process, path));
    }
    found(&mut client, count)?;
    for (_, path) in &members { println!("started {}", path); }
    let mut running = members.iter().map(|(process, path)| Ok((cluster::wait(process).post()?, path))).collect::<Result<BTreeMap<_, _>>>()?;
    while 2 * running.len() > count {
        if let Some(path) = ww::turn()?.and_then(|call| running.remove(&call)) { println!("lost {}", path); }
    }
    Err(Error("the group has lost its majority".into()))
}

fn found(client: &mut Client, count: usize) -> Result<()> {
    let began = Instant::now();
    while began.elapsed() < START_TIME {
        let members = client.statuses()?;
        if members.len() == count {
            client.tell(&members[0], "member-found")?;
            return members.iter().try_for_each(|member| client.execute(&format!("member-add {}", member.id)).map(drop));
        }
        std::thread::sleep(PAUSE);
    }
    Err(Error("a member does not answer; see 'ww ps'".into()))
}
