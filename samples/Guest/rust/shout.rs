//! Publishes each line of standard input to a topic, and says on standard output what it did:
//!
//!     ww subscribe news &
//!     printf 'one\ntwo\n' | ww run --grant pubsub shout.wasm news
mod cluster;
mod ww;

use std::io::BufRead;

fn run(arguments: &[&str]) -> ww::Result<()> {
    let name = arguments.first().unwrap_or(&"news");
    let session = cluster::Session::own()?;
    if !session.is_granted("pubsub") { return Err(ww::Error("the session grants no topics".into())); }
    let topic = session.topic(name)?;

    let mut count = 0;
    for line in std::io::stdin().lock().lines() {
        let line = line.map_err(|failure| ww::Error(failure.to_string()))?;
        cluster::publish(&topic, line.to_uppercase().as_bytes()).send()?;
        count += 1;
    }
    println!("process {} published {} messages to {}", cluster::own_pid()?, count, name);
    Ok(())
}

fn main() { cluster::main("shout", run) }
