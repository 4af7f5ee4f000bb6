//! Runs members that crash, tear writes, join and leave, on a network that loses, repeats, delays and partitions. It checks Raft's guarantees.
//! Arguments: a seed, and how many runs.
//! Without arguments, it replays the scenario files of its input. Each follows a form feed and a line with its name.
#[path = "../src/codec.rs"]
mod codec;
#[path = "../src/consensus/mod.rs"]
mod consensus;
mod scenarios;
#[path = "../src/store.rs"]
mod store;
#[path = "../src/wal.rs"]
mod wal;

use consensus::Role;
use std::{collections::BTreeMap, io::Read};
use {store::Store, wal::Write};

const STEPS: usize = 6000;

fn run(seed: u64) {
    let mut state = seed;
    let mut below = |bound: usize| {
        state = state.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        (state >> 33) as usize % bound
    };
    let (count, compact_after) = (2 + below(4), 2 + below(60) as u64);
    let mut members: Vec<Store> = (1..=count).map(|id| Store::new(id as u64, compact_after, below(1 << 30) as u64)).collect();
    members[0].found();
    let mut disks = vec![vec![]; count];
    members.iter_mut().zip(&mut disks).for_each(|(member, disk)| store(disk, member.work()));
    let (mut network, mut sides) = (Vec::<(usize, Vec<u8>)>::new(), 0);
    let (mut leaders, mut history) = (BTreeMap::new(), BTreeMap::new());
    for step in 0..3 * STEPS {
        let (is_calm, mut id) = (step >= 2 * STEPS, below(count));
        match below(200) {
            0 => sides = below(1 << count) * below(2),
            1..=5 if !is_calm => drop(members[id].propose(format!("put {} {}", below(6), step.to_string().repeat(below(1000))).as_bytes())),
            6..=10 if !is_calm => drop(members[id].propose(format!("get {}", below(6)).as_bytes())),
            11..=25 => drop(members[id].change(1 + below(count) as u64, is_calm || below(12) > 0)),
            choice if choice > 50 && !network.is_empty() => {
                let (to, bytes) = network.swap_remove(below(network.len()));
                members[to].receive(&bytes);
                id = to;
            }
            _ => members[id].raft.tick(),
        }
        let (member, disk) = (&mut members[id], &mut disks[id]);
        let write = member.work();
        if !is_calm && below(if write.is_some() { 40 } else { 400 }) == 0 {
            match write {
                _ if below(2) == 0 => store(disk, write),
                Some(Write::Append(bytes)) => disk.extend(&bytes[..below(bytes.len())]),
                _ => {}
            }
            *member = Store::resume(wal::read(disk).expect("a sound log"), compact_after, below(1 << 30) as u64);
            continue;
        }
        store(disk, write);
        for (to, message) in member.outbox.drain(..).map(|(to, message)| (to as usize - 1, message)) {
            let copies = if is_calm { 1 } else if (sides >> id ^ sides >> to) & 1 == 1 { 0 } else { [0, 1, 1, 1, 2][below(5)] };
            network.extend((0..copies).map(|_| (to, message.clone())));
        }
        assert!(member.raft.role != Role::Leader || *leaders.entry(member.raft.term).or_insert(id) == id, "seed {}: two leaders in a term", seed);
        for entry in member.applied.drain(..) {
            assert!(*history.entry(entry.0).or_insert_with(|| entry.clone()) == entry, "seed {}: two entries at index {}", seed, entry.0);
        }
    }
    assert!(members.iter().all(|member| member.raft.config.voters.len() == count && member.state == members[0].state), "seed {}: the members do not converge", seed);

    recover(&mut members, seed);

    let at = below(disks[0].len());
    disks[0][at] ^= 1 << below(8);
    store(&mut disks[0], Some(wal::append(&members[0].raft, members[0].raft.log.last())));
    assert!(wal::read(&disks[0]).is_none(), "seed {}: a flipped bit is not noticed", seed);
}

/// The leader survives alone, with a put that no other member has. It keeps that, also over a restart, and commits without the others.
fn recover(members: &mut [Store], seed: u64) {
    let leader = match members.iter_mut().find(|member| member.raft.role == Role::Leader) { Some(leader) => leader, None => return };
    let (mut expected, mut disk) = (leader.state.clone(), vec![]);
    if leader.propose(b"put late 1").is_some() { expected.insert("late".into(), "1".into()); }
    drop(leader.work());
    store(&mut disk, Some(wal::checkpoint(&leader.raft)));
    let mut survivor = Store::resume(wal::read(&disk).expect("a sound log"), 10, seed);
    survivor.recover(100);
    store(&mut disk, survivor.work());
    let mut survivor = Store::resume(wal::read(&disk).expect("a sound log"), 10, seed);
    for _ in 0..50 {
        survivor.raft.tick();
        store(&mut disk, survivor.work());
    }
    assert!(survivor.propose(b"put next 2").is_some(), "seed {}: the survivor does not lead", seed);
    store(&mut disk, survivor.work());
    expected.insert("next".into(), "2".into());
    assert!(survivor.state == expected && survivor.outbox.is_empty(), "seed {}: the survivor does not continue alone with its data", seed);
}

fn store(disk: &mut Vec<u8>, write: Option<Write>) {
    match write {
        Some(Write::Append(bytes)) => disk.extend(bytes),
        Some(Write::Replace(bytes)) => *disk = bytes,
        None => {}
    }
}

fn replay() {
    let mut input = String::new();
    std::io::stdin().read_to_string(&mut input).expect("text");
    for (name, file) in input.split('\x0c').filter_map(|file| file.split_once('\n')) {
        println!("{}: {}", name, scenarios::replay(file).map_or_else(|difference| difference, |cases| format!("{} cases match", cases)));
    }
}

fn main() {
    let numbers: Vec<u64> = std::env::args().skip(1).map(|text| text.parse().expect("a number")).collect();
    if numbers.is_empty() { return replay(); }
    (0..numbers[1]).for_each(|i| run(numbers[0].wrapping_add(i)));
    println!("{} runs passed", numbers[1]);
}
