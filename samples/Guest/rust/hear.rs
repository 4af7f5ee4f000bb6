//! Subscribes to a topic, which calls back, and prints so many messages:
//!
//!     ww exec --grant pubsub hear.wasm news 3
mod cluster;
mod ww;

use std::cell::Cell;
use std::rc::Rc;

fn run(arguments: &[&str]) -> ww::Result<()> {
    let topic = cluster::Session::own()?.topic(arguments.first().unwrap_or(&"news"))?;
    let left = Rc::new(Cell::new(cluster::number::<u32>(arguments.get(1).unwrap_or(&"1"))?));
    let counter = left.clone();
    let subscription = cluster::subscribe(&topic, move |message| {
        println!("{}", String::from_utf8_lossy(&message));
        counter.set(counter.get().saturating_sub(1));
    }).post()?;

    // Calls arrive in order: when this one is answered, the subscription is there.
    println!("listening to {}", cluster::topic_name(&topic)?);
    while left.get() > 0 {
        if ww::turn()? == Some(subscription) { return Err(ww::Error("the subscription has ended".into())); }
    }
    Ok(())
}

fn main() { cluster::main("hear", run) }
