//! Where members are. The low bits of a member's id are the name of its node, so a group needs no table of addresses.

/// The path of a member's anchor (a named slot in its node's memory). The number is the version of the protocol for clients.
pub const ANCHOR: &str = "raft/0.1.0";
pub const NODE_BITS: u32 = 40;

/// The name of a member's node, as `ww ls` prints it.
pub fn node_of(id: u64) -> String { format!("{:010x}", id & ((1 << NODE_BITS) - 1)) }

pub fn channel(node: &str, name: &str) -> String { format!("/{}/{}/{}", node, ANCHOR, name) }
