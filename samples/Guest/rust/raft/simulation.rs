//! Runs the consensus on a network that loses, repeats, delays and partitions, and checks Raft's guarantees. Arguments: a seed, and how many runs.
//! Without arguments, it replays the scenario files of its input. Each follows a form feed and a line with its name.
mod consensus;
mod scenarios;
mod store;

use consensus::Role;
use std::{collections::BTreeMap, io::Read};
use store::Store;

const STEPS: usize = 6000;

fn run(seed: u64) {
    let mut state = seed;
    let mut below = |bound: usize| {
        state = state.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        (state >> 33) as usize % bound
    };
    let (count, compact_after) = (2 + below(4), 2 + below(60) as u64);
    let mut members: Vec<Store> = (0..count).map(|id| Store::new(id, count, compact_after, below(1 << 30) as u64)).collect();
    let (mut network, mut sides) = (Vec::<(usize, Vec<u8>)>::new(), 0);
    let (mut leaders, mut history) = (BTreeMap::new(), BTreeMap::new());
    for step in 0..2 * STEPS {
        let (is_calm, mut id) = (step >= STEPS, below(count));
        match below(200) {
            0 => sides = below(1 << count),
            1..=5 if !is_calm => drop(members[id].propose(format!("put {} {}", below(6), step.to_string().repeat(below(1000))).as_bytes())),
            6..=10 if !is_calm => drop(members[id].propose(format!("get {}", below(6)).as_bytes())),
            choice if choice > 50 && !network.is_empty() => {
                let (to, bytes) = network.swap_remove(below(network.len()));
                members[to].receive(&bytes).unwrap();
                id = to;
            }
            _ => members[id].raft.tick(),
        }
        let member = &mut members[id];
        member.work();
        for (to, message) in member.outbox.drain(..) {
            let copies = if is_calm { 1 } else if (sides >> id ^ sides >> to) & 1 == 1 { 0 } else { [0, 1, 1, 1, 2][below(5)] };
            network.extend((0..copies).map(|_| (to, message.clone())));
        }
        assert!(member.raft.role != Role::Leader || *leaders.entry(member.raft.term).or_insert(id) == id, "seed {}: two leaders in a term", seed);
        for entry in member.applied.drain(..) {
            assert!(*history.entry(entry.0).or_insert_with(|| entry.clone()) == entry, "seed {}: two entries at index {}", seed, entry.0);
        }
    }
    assert!(members.iter().all(|member| member.raft.log.commit > 0 && member.state == members[0].state), "seed {}: the members do not converge", seed);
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
}
