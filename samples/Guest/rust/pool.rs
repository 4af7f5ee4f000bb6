//! A pool of workers. An idle worker sends its capability through a channel without a buffer. The gateway receives one for each job and calls it.
//! The job of a worker that dies goes to another one. A job is to count the primes below a number.
//!
//!     ww exec --grant all pool.wasm gateway 100 1000000 5000000
//!     ww exec --grant all --on 'LIMIT 3' pool.wasm worker
mod cluster;
mod ww;

use cluster::{Session, Stored};
use std::{cell::Cell, collections::BTreeMap, rc::Rc, time::Duration};
use ww::{Error, Result};

/// interface Worker { assign @0 (below :UInt32) -> (primes :UInt32); }
const WORKER: u64 = 0x95c0f3edf8dd266c;

fn path(node: u64) -> String { format!("/{:016x}/pool", node) }

fn gateway(mut jobs: Vec<u32>) -> Result<()> {
    let session = Session::own()?;
    let own = cluster::own_address()?.ok_or_else(|| Error("start the gateway on a node, with 'ww exec'".into()))?;
    session.put_name("pool", "gateway", own)?;
    let idle = session.channel(0)?;
    session.store(&path(own.node), Stored::Capability, &idle)?;
    println!("waiting for workers");
    let (mut assigned, mut receiving) = (BTreeMap::new(), None);
    while !jobs.is_empty() || !assigned.is_empty() {
        if receiving.is_none() && !jobs.is_empty() { receiving = Some(cluster::receive(&idle).post()?); }
        let (call, outcome) = match ww::turn_within(Duration::from_secs(60))? { Some(ended) => ended, None => continue };
        match (assigned.remove(&call), outcome) {
            (Some(job), Ok(answer)) => println!("{} primes below {}", answer.results().u32(0), job),
            (Some(job), Err(lost)) => {
                eprintln!("job {} needs another worker: {}", job, lost);
                jobs.push(job);
            }
            (None, received) => {
                receiving = None;
                if let Some(worker) = received?.results().cap(0) {
                    let mut assign = worker.call(WORKER, 0, 1, 0);
                    assign.params().set_u32(0, jobs[0]);
                    assigned.insert(assign.post()?, jobs.remove(0));
                }
            }
        }
    }
    cluster::close(&idle).send().map(drop)
}

/// Waits for up to 10 s, because the gateway may be starting at the same time.
fn find_gateway(session: &Session) -> Result<ww::Cap> {
    for _ in 0..50 {
        if let Some(gateway) = session.get_name("pool", "gateway")? {
            if let Some(idle) = session.load(&path(gateway.node))? {
                return Ok(idle);
            }
        }
        std::thread::sleep(std::time::Duration::from_millis(200));
    }
    Err(Error("there is no gateway; start it first".into()))
}

fn worker() -> Result<()> {
    let session = Session::own()?;
    let idle = find_gateway(&session)?;
    let done = Rc::new(Cell::new(0));
    loop {
        let count = done.clone();
        let me = ww::serve(move |request| {
            let primes = (2..request.params().u32(0) as u64).filter(|n| (2..).take_while(|d| d * d <= *n).all(|d| n % d != 0)).count();
            request.results(1, 0).set_u32(0, primes as u32);
            Ok(count.set(count.get() + 1))
        });
        let sent = cluster::send(&idle, |value| drop(value.set_cap(0, &me))).send().map(drop);
        drop(me);
        if let Err(end) = sent { return Ok(println!("{} jobs done; {}", done.get(), end)); }
        // The handler is dropped when the gateway has used the capability, or has died.
        while Rc::strong_count(&done) > 1 { ww::turn()?; }
    }
}

fn main() {
    cluster::main("pool", |arguments| match arguments {
        ["gateway", jobs @ ..] => gateway(jobs.iter().map(|job| cluster::number(job)).collect::<Result<_>>()?),
        ["worker"] => worker(),
        _ => Err(Error("usage: gateway NUMBER... | worker".into())),
    })
}
