//! Replays scenario files of etcd/raft on the consensus: interactions, quorums and changes of the configuration.
mod text;
mod world;

use crate::consensus::members::{Change, Config};
use crate::consensus::Raft;

/// A command with its arguments, and the lines below it.
pub struct Case { words: Vec<String>, input: String }

impl Case {
    fn new(line: &str, input: &str) -> Case {
        let mut depth = 0;
        let is_kept = |c: &char| {
            depth += (*c == '(') as i32 - (*c == ')') as i32;
            !"()".contains(*c) && (depth == 0 || *c != ' ')
        };
        Case { words: line.chars().filter(is_kept).collect::<String>().split_whitespace().map(String::from).collect(), input: input.into() }
    }

    fn value(&self, key: &str) -> &str { self.words.iter().find_map(|word| word.strip_prefix(key)?.strip_prefix('=')).unwrap_or("") }

    fn flag(&self, key: &str) -> bool { self.value(key) == "true" }

    fn numbers(&self, key: &str) -> Vec<u64> { self.value(key).split(',').filter_map(|text| text.parse().ok()).collect() }

    fn change(&self, joint: Option<bool>) -> Change {
        let steps = self.input.split_whitespace().map(|word| (word.as_bytes()[0] as char, word[1..].parse().expect("an id"))).collect();
        Change { steps, joint, is_version1: self.flag("v1"), is_automatic: false }
    }
}

fn quorum(case: &Case) -> String {
    let config = Config { voters: case.numbers("cfg"), outgoing: case.numbers("cfgj"), ..Config::default() };
    let ids = config.voters.iter().chain(config.outgoing.iter().filter(|id| !config.voters.contains(id)));
    let of = |key, id| ids.clone().zip(case.value(key).split(',')).find(|pair| *pair.0 == id).map_or("_", |pair| pair.1);
    if case.words[0] == "vote" {
        let outcome = config.outcome(&|id| Some(of("votes", id)).filter(|vote| *vote != "_").map(|vote| vote == "y"));
        return outcome.map_or("VotePending", |is_won| if is_won { "VoteWon" } else { "VoteLost" }).into();
    }
    match config.agreed(&|id| of("idx", id).parse().unwrap_or(0)) {
        u64::MAX => "∞".into(),
        index => index.to_string(),
    }
}

fn reconfigure(raft: &mut Raft, case: &Case) -> String {
    let mut change = case.change((case.words[0] == "enter-joint").then(|| case.flag("autoleave")));
    if case.words[0] == "simple" { change.steps.push(('u', 0)); }
    let outcome = raft.apply_change(&change);
    raft.log.base.0 += 1;
    outcome.map_or_else(String::from, |_| text::config(&raft.config) + &text::progress(raft))
}

/// The lines that must match: all but the prose of the log.
fn structure(text: &str) -> Vec<&str> {
    let is_prose = |line: &str| matches!(line.trim_start().split(' ').next(), Some("" | "ok" | "DEBUG" | "INFO" | "WARN" | "ERROR" | "FATAL"));
    text.lines().filter(|line| !is_prose(line)).map(|line| line.trim_start_matches("<empty majority quorum>")).collect()
}

/// Returns the number of cases, or the first difference.
pub fn replay(file: &str) -> Result<usize, String> {
    let (mut world, mut lone, mut count, file) = (world::World::default(), Raft::default(), 0, file.replace("\\\n", " "));
    let mut lines = file.lines();
    while let Some(line) = lines.find(|line| !line.trim().is_empty() && !line.starts_with('#')) {
        let mut until = |end| lines.by_ref().take_while(|line| *line != end).collect::<Vec<_>>().join("\n");
        let (case, expected) = (Case::new(line, &until("----")), until(""));
        let (expected, actual) = match case.words[0].as_str() {
            "committed" | "vote" => (expected.lines().last().unwrap_or(""), quorum(&case)),
            "simple" | "enter-joint" | "leave-joint" => (&expected[..], reconfigure(&mut lone, &case)),
            _ => (&expected[..], world.run(&case)),
        };
        let (expected, actual) = (structure(expected), structure(&actual));
        count += 1;
        if let Some(at) = (0..=expected.len()).find(|at| expected.get(*at) != actual.get(*at)) {
            return Err(format!("case {} ({}), line {}: expected {:?}, got {:?}", count, line, at + 1, expected.get(at), actual.get(at)));
        }
    }
    Ok(count)
}
