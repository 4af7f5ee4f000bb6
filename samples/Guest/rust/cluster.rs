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
const PROGRAM_SERVICE: u64 = 0xd7c41e9b52a3f068;

/// The services by the number of their pointer in a session.
const SERVICES: [&str; 17] = [
    "", "view", "queues", "crawls", "member-admin", "", "processes", "pubsub", "anchors", "channels", "registry", "", "names", "blobs", "machines", "http",
    "detach",
];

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

/// Protocol/schemas/http.capnp explains the fields.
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

#[derive(Clone, Copy, Default)]
pub enum Restart { #[default] Always, OnFailure, Never }

/// A detached program. Protocol/schemas/program.capnp explains the fields.
#[derive(Default)]
pub struct Program<'a> {
    pub name: &'a str,
    pub arguments: &'a [&'a str],
    pub environment: &'a [&'a str],
    pub grants: &'a [&'a str],
    pub node: &'a str,
    pub query: Option<&'a str>,
    pub anchor: &'a str,
    pub count: u32,
    pub lock_time_to_live: std::time::Duration,
    pub folder_bytes: u64,
    pub restart: Restart,
}

pub struct ProgramStatus {
    pub name: String,
    pub arguments: Vec<String>,
    pub node: String,
    pub revision: u64,
    /// Why instances do not run.
    pub problems: Vec<String>,
}

/// The calls that read the capability in an anchor, for a program that cannot wait for them. Each returns the target of the next.
#[derive(Clone, Copy)]
pub enum Lookup { Walk, Cell, Load }

pub enum Found { Next(Lookup, Call), Value(Option<Cap>) }

impl Lookup {
    pub fn after(self, results: View) -> Found {
        match (self, results.cap(0)) {
            (Lookup::Walk, Some(anchor)) => Found::Next(Lookup::Cell, anchor.call(ANCHOR, 2, 0, 0)),
            (Lookup::Cell, Some(loader)) => Found::Next(Lookup::Load, loader.call(LOADER, 0, 0, 0)),
            _ => Found::Value(results.view(0).cap(0)),
        }
    }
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
        let mut found = Found::Next(Lookup::Walk, self.walk(path)?);
        loop {
            match found {
                Found::Next(step, call) => found = step.after(send(call)?.results()),
                Found::Value(value) => return Ok(value),
            }
        }
    }

    /// The first call of a `Lookup`.
    pub fn walk(&self, path: &str) -> Result<Call> {
        let mut walk = self.service("anchors")?.call(ANCHOR, 1, 0, 1);
        walk.params().set_text(0, path);
        Ok(walk)
    }

    /// Empties an anchor.
    pub fn clear(&self, path: &str) -> Result<()> {
        let mut store = self.cell(path, 1)?.call(STORER, 0, 1, 1);
        store.params().set_bool(0, true);
        store.send().map(drop)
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

    pub fn topic(&self, name: &str) -> Result<Cap> { returned(self.join(name)?, 0) }

    /// The call that returns a topic.
    pub fn join(&self, name: &str) -> Result<Call> {
        let mut join = self.service("pubsub")?.call(ROUTER, 0, 0, 1);
        join.params().set_text(0, name);
        Ok(join)
    }

    /// Starts a program on the node, with some of the services. It ends with this program.
    pub fn exec(&self, bytecode: &[u8], arguments: &[&str], grants: &[&str]) -> Result<Cap> {
        let mut exec = self.service("processes")?.call(EXECUTOR, 0, 1, 5);
        let mut params = exec.params();
        let mut session = params.set_data(1, bytecode).set_texts(2, arguments).init(0, 0, SERVICES.len());
        for name in grants { session.set_cap(pointer(name), self.service(name)?); }
        returned(exec, 0)
    }

    /// Starts a program that outlives this one, with at most its grants. Does nothing if the same program exists.
    pub fn detach(&self, bytecode: &[u8], program: &Program) -> Result<()> { self.update_program(bytecode, program, 0).map(drop) }

    /// Replaces a detached program, and keeps its folders. Returns false if it has another revision.
    pub fn update_program(&self, bytecode: &[u8], program: &Program, revision: u64) -> Result<bool> {
        let mut put = self.service("detach")?.call(PROGRAM_SERVICE, 0, 2, 2);
        let mut params = put.params();
        let mut spec = params.set_u64(0, revision).set_data(1, bytecode).init(0, 3, 10);
        spec.set_text(0, program.name).set_texts(2, program.arguments).set_texts(3, program.environment).set_texts(4, program.grants);
        spec.set_text(5, program.node).set_text(7, program.anchor).set_u64(1, program.folder_bytes).set_u16(8, program.restart as u16);
        spec.set_u32(0, program.count).set_u32(1, program.lock_time_to_live.as_millis().try_into().unwrap_or(u32::MAX));
        if let Some(query) = program.query { spec.set_text(6, query); }
        Ok(put.send()?.results().bool(0))
    }

    /// The detached programs, in the order of their names.
    pub fn programs(&self) -> Result<Vec<ProgramStatus>> {
        const RUNNING: u16 = 1;
        let read = |wire: &View| ProgramStatus {
            name: wire.view(0).text(0),
            arguments: wire.view(0).list(2).iter().map(|one| one.text(0)).collect(),
            node: wire.view(0).text(5),
            revision: wire.u64(0),
            problems: wire.list(2).iter().filter(|one| one.u16(0) != RUNNING).map(|one| one.text(1)).collect(),
        };
        Ok(self.service("detach")?.call(PROGRAM_SERVICE, 1, 0, 1).send()?.results().list(0).iter().map(read).collect())
    }

    /// Stops a detached program, and deletes its folders. Returns whether it existed.
    pub fn remove_program(&self, name: &str) -> Result<bool> {
        let mut remove = self.service("detach")?.call(PROGRAM_SERVICE, 2, 0, 1);
        remove.params().set_text(0, name);
        Ok(remove.send()?.results().bool(0))
    }

    pub fn is_granted(&self, service: &str) -> bool { self.service(service).is_ok() }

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

    fn cell(&self, path: &str, part: usize) -> Result<Cap> { returned(returned(self.walk(path)?, 0)?.call(ANCHOR, 2, 0, 0), part) }
}

/// The address of this program; none if it does not run on a node.
pub fn own_address() -> Result<Option<Address>> {
    let answer = ww::boot()?.call(BOOT_CONTEXT, 0, 0, 0).send()?;
    Ok(Some(Address { node: answer.results().u64(1), process: answer.results().u32(0) as u64 }).filter(|own| own.node != 0))
}

/// The process id of this program.
pub fn own_pid() -> Result<u32> { Ok(ww::boot()?.call(BOOT_CONTEXT, 0, 0, 0).send()?.results().u32(0)) }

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

pub fn topic_name(topic: &Cap) -> Result<String> { Ok(topic.call(TOPIC, 2, 0, 0).send()?.results().text(0)) }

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
