//! Like kit.c.
#[path = "../../../samples/Guest/rust/cluster.rs"]
mod cluster;
#[path = "../../../samples/Guest/rust/queues.rs"]
mod queues;
#[path = "../../../samples/Guest/rust/ww.rs"]
mod ww;

use queues::{Lease, Operation, Queues};
use std::time::Duration;

fn lease(queues: &Queues) -> ww::Result<Lease> {
    let one = queues.lease("jobs", Duration::from_secs(60))?.unwrap();
    println!("leased {} {}", String::from_utf8_lossy(&one.payload), one.attempts);
    Ok(one)
}

fn main() {
    cluster::main("kit", |arguments| {
        let (queues, moment) = (Queues::own()?, Duration::from_millis(1));
        queues.create("jobs", true)?;
        println!("found {}", queues.lease("jobs", moment)?.is_some() as u8);
        queues.publish("jobs", Some("a"), b"first")?;
        queues.publish("jobs", Some("a"), b"again")?;
        println!("open {}", queues.count("jobs")?);
        queues.nack(lease(&queues)?, moment)?;
        queues.put("state", b"old")?;
        for revision in [0, queues.get("state")?.unwrap().revision] {
            let is_committed = queues.commit(&[
                Operation::Ack(&lease(&queues)?),
                Operation::Expect("state", revision),
                Operation::Put { key: "state", value: b"new", time_to_live: Duration::ZERO },
                Operation::Publish { queue: "jobs", key: Some("b"), payload: b"second", delay: Duration::ZERO },
            ])?;
            println!("committed {}", is_committed as u8);
        }
        queues.ack(lease(&queues)?)?;
        println!("state {}", String::from_utf8_lossy(&queues.get("state")?.unwrap().value));
        queues.delete("state")?;
        println!("found {}", queues.get("state")?.is_some() as u8);
        queues.publish("jobs", Some("c"), b"kept")?;
        lease(&queues)?;
        let page = cluster::Session::own()?.fetch(arguments[0])?;
        Ok(println!("{} {} {} {} {} {}", page.status, page.media_type, page.title, page.body.len(), page.links.len(), page.is_cut as u8))
    })
}
