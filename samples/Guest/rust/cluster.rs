//! The services of a session as functions: anchors, channels, topics, programs, names and HTTP. Add it with `mod cluster;`, beside `mod ww;`.
#![allow(dead_code)]

use crate::ww::{self, Builder, Call, Cap, Error, Result, View};

const BOOT_CONTEXT: u64 = 0xef622b23fee0980e;
const ANCHOR: u64 = 0xe41237e4098ed922;
const LOADER: u64 = 0x8a336ac7e2d028c1;
const STORER: u64 = 0xab8d091f98599d27;
const CHANNELS: u64 = 0xdc4b4c38a2540d08;
const SENDER: u64 = 0xe8bbed1438ea16ee;
const RECVER: u64 = 0xdf05a90d671c0c07;
const CLOSER: u64 = 0xfad0e4b80d3779c3;
const EXECUTOR: u64 = 0x804fe3440f678ff3;
const PROCESS: u64 = 0xda23f0d3a8250633;
const ROUTER: u64 = 0xde50b3e61b766f3a;
const TOPIC: u64 = 0x986ea9282f106bb0;
const NAMES: u64 = 0xc5b1d7a04e93f216;
const HTTP_SERVICE: u64 = 0xe5a90c37d41b6f82;

/// The services by the number of their pointer in a session.
const SERVICES: [&str; 16] =
    ["", "view", "queues", "crawls", "member-admin", "", "processes", "pubsub", "anchors", "channels", "registry", "", "names", "blobs", "machines", "http"];

/// What a capability in an anchor is.
pub enum Stored {
    Process = 2,
    Capability = 3,
}

/// A process in the cluster.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Address {
    pub node: u64,
    pub process: u64,
}

/// Node/Protocol/schemas/http.capnp explains the fields.
pub struct Response {
    pub status: u16,
    pub is_cut: bool,
    pub is_temporary: bool,
    pub url: String,
    pub error: String,
    pub media_type: String,
    pub title: String,
    pub body: Vec<u8>,
    pub links: Vec<String>,
    pub headers: Vec<String>,
}

/// The services of one node.
pub struct Session {
    pub server: u64,
    services: Vec<Option<Cap>>,
}

impl Session {
    /// The session with which this program was started.
    pub fn own() -> Result<Session> { Ok(Session::read(ww::boot()?.call(BOOT_CONTEXT, 3, 0, 0).send()?.results().view(0))) }

    /// The peer ids of the nodes.
    pub fn peers(&self) -> Result<Vec<String>> {
        Ok(self.service("anchors")?.call(ANCHOR, 0, 0, 0).send()?.results().list(0).iter().map(|child| child.text(1)).collect())
    }

    /// The same services on another node.
    pub fn at(&self, peer: &str) -> Result<Session> {
        let mut other = Session::read(self.cell(peer, 0)?.call(LOADER, 0, 0, 0).send()?.results().view(0).view(0));
        other.services[pointer("anchors")].get_or_insert(self.service("anchors")?.clone());
        Ok(other)
    }

    pub fn load(&self, path: &str) -> Result<Option<Cap>> { Ok(self.cell(path, 0)?.call(LOADER, 0, 0, 0).send()?.results().view(0).cap(0)) }

    /// Like `load`, for a node that may be frozen. The answers of other calls are dropped meanwhile.
    pub fn load_within(&self, path: &str, time: std::time::Duration) -> Result<Option<Cap>> {
        let began = std::time::Instant::now();
        let send = |call: Call| {
            let own = call.post()?;
            while let Some(left) = time.checked_sub(began.elapsed()) {
                if let Some((_, answer)) = ww::turn_within(left)?.filter(|(call, _)| *call == own) { return answer; }
            }
            Err(Error(format!("the node of {} does not answer", path)))
        };
        let first = |call| send(call)?.results().cap(0).ok_or_else(|| Error(format!("{} cannot be read", path)));
        let mut walk = self.service("anchors")?.call(ANCHOR, 1, 0, 1);
        walk.params().set_text(0, path);
        Ok(send(first(first(walk)?.call(ANCHOR, 2, 0, 0))?.call(LOADER, 0, 0, 0))?.results().view(0).cap(0))
    }

    /// Replaces the value of an anchor.
    pub fn store(&self, path: &str, kind: Stored, cap: &Cap) -> Result<()> {
        let mut store = self.cell(path, 1)?.call(STORER, 0, 1, 1);
        store.params().set_bool(0, true).init(0, 1, 1).set_u16(0, kind as u16).set_cap(0, cap);
        store.send().map(drop)
    }

    /// Makes a channel with a buffer of so many values.
    pub fn channel(&self, items: u32) -> Result<Cap> {
        let mut make = self.service("channels")?.call(CHANNELS, 0, 2, 0);
        make.params().set_u32(0, items);
        returned(make, 0)
    }

    pub fn topic(&self, name: &str) -> Result<Cap> {
        let mut join = self.service("pubsub")?.call(ROUTER, 0, 0, 1);
        join.params().set_text(0, name);
        returned(join, 0)
    }

    /// Starts a program on the node, with some of the services. It ends with this program.
    pub fn exec(&self, bytecode: &[u8], arguments: &[&str], grants: &[&str]) -> Result<Cap> {
        let mut exec = self.service("processes")?.call(EXECUTOR, 0, 1, 5);
        let mut params = exec.params();
        let mut session = params.set_data(1, bytecode).set_texts(2, arguments).init(0, 0, SERVICES.len());
        for name in grants { session.set_cap(pointer(name), self.service(name)?); }
        returned(exec, 0)
    }

    /// One GET request, when the host may be asked. A failure of the site is a response too.
    pub fn fetch(&self, url: &str) -> Result<Response> {
        let mut fetch = self.service("http")?.call(HTTP_SERVICE, 0, 0, 1);
        fetch.params().set_text(0, url);
        let answer = fetch.send()?;
        let wire = answer.results().view(0);
        let texts = |pointer| wire.list(pointer).iter().map(|one| one.text(0)).collect();
        Ok(Response {
            status: wire.u16(0), is_cut: wire.bool(16), is_temporary: wire.bool(17),
            url: wire.text(0), error: wire.text(1), media_type: wire.text(2), title: wire.text(3),
            body: wire.data(4), links: texts(5), headers: texts(6),
        })
    }

    /// Gives a process a name until it ends. Fails if another process has the name.
    pub fn put_name(&self, environment: &str, name: &str, address: Address) -> Result<()> {
        let mut put = self.names(0, environment, name)?;
        put.params().set_u64(0, address.node).set_u64(1, address.process);
        put.send().map(drop)
    }

    pub fn get_name(&self, environment: &str, name: &str) -> Result<Option<Address>> { address(self.names(1, environment, name)?) }

    /// Returns the process that had the name.
    pub fn remove_name(&self, environment: &str, name: &str) -> Result<Option<Address>> { address(self.names(2, environment, name)?) }

    fn read(wire: View) -> Session { Session { server: wire.view(0).u64(0), services: (0..SERVICES.len()).map(|i| wire.cap(i)).collect() } }

    fn service(&self, name: &str) -> Result<&Cap> {
        self.services[pointer(name)].as_ref().ok_or_else(|| Error(format!("this program needs --grant {}", name)))
    }

    fn names(&self, method: u16, environment: &str, name: &str) -> Result<Call> {
        let mut call = self.service("names")?.call(NAMES, method, 2, 2);
        call.params().set_text(0, environment).set_text(1, name);
        Ok(call)
    }

    fn cell(&self, path: &str, part: usize) -> Result<Cap> {
        let mut walk = self.service("anchors")?.call(ANCHOR, 1, 0, 1);
        walk.params().set_text(0, path);
        returned(returned(walk, 0)?.call(ANCHOR, 2, 0, 0), part)
    }
}

/// The address of this program; none if it does not run on a node.
pub fn own_address() -> Result<Option<Address>> {
    let answer = ww::boot()?.call(BOOT_CONTEXT, 0, 0, 0).send()?;
    Ok(Some(Address { node: answer.results().u64(1), process: answer.results().u32(0) as u64 }).filter(|own| own.node != 0))
}

/// A call that sends what `write` puts in pointer 0. Like the following ones, it can be sent or posted.
pub fn send(channel: &Cap, write: impl FnOnce(&mut Builder)) -> Call {
    let mut call = channel.call(SENDER, 0, 0, 1);
    write(&mut call.params());
    call
}

pub fn receive(channel: &Cap) -> Call { channel.call(RECVER, 0, 0, 0) }

pub fn close(channel: &Cap) -> Call { channel.call(CLOSER, 0, 0, 0) }

pub fn wait(process: &Cap) -> Call { process.call(PROCESS, 0, 0, 0) }

pub fn publish(topic: &Cap, message: &[u8]) -> Call {
    let mut call = topic.call(TOPIC, 0, 0, 1);
    call.params().set_data(0, message);
    call
}

pub fn subscribe(topic: &Cap, consume: impl Fn(Vec<u8>) + 'static) -> Call {
    let mut call = topic.call(TOPIC, 1, 1, 1);
    call.params().set_cap(0, &ww::serve(move |request| Ok(consume(request.params().data(0)))));
    call
}

/// Runs a program with its arguments, and reports its failure in one line.
pub fn main(name: &str, run: impl FnOnce(&[&str]) -> Result<()>) {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if let Err(failure) = run(&arguments.iter().map(String::as_str).collect::<Vec<_>>()) {
        eprintln!("{}: {}", name, failure);
        std::process::exit(1);
    }
}

pub fn number<T: std::str::FromStr>(text: &str) -> Result<T> { text.parse().map_err(|_| Error(format!("'{}' is not a number", text))) }

fn pointer(service: &str) -> usize { SERVICES.iter().position(|name| *name == service).expect("a known service") }

fn returned(call: Call, pointer: usize) -> Result<Cap> { call.send()?.results().cap(pointer).ok_or_else(|| Error("that is not granted".into())) }

fn address(call: Call) -> Result<Option<Address>> {
    let answer = call.send()?;
    Ok(Some(Address { node: answer.results().u64(0), process: answer.results().u64(1) }).filter(|found| found.node != 0))
}
