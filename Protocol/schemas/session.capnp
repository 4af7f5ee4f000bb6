@0xd36d2b21d0c7c2c0;
# Logins. A peer or client proves its identity and receives the capabilities that the node's policy grants.

using View = import "view.capnp".View;
using QueueService = import "service.capnp".QueueService;
using CrawlService = import "service.capnp".CrawlService;
using Executor = import "core.capnp".Executor;
using Consensus = import "consensus.capnp".Consensus;
using Gossip = import "gossip-service.capnp".Gossip;
using PubSub = import "pubsub.capnp";
using Anchor = import "anchor.capnp".Anchor;
using Channels = import "channel.capnp".Channels;
using Registry = import "registry.capnp".Registry;
using MemberAdmin = import "member.capnp".MemberAdmin;
using Release = import "member.capnp".Release;
using ProcessNames = import "names.capnp".ProcessNames;
using BlobStore = import "blob.capnp".BlobStore;
using MachineService = import "machine.capnp".MachineService;
using HttpService = import "http.capnp".HttpService;
using ProgramService = import "program.capnp".ProgramService;

interface Terminal {
  # The bootstrap capability of every connection.

  login @0 (account :Signer, asPeer :Bool, grants :List(Text), client :Data, certificate :Data, release :Release,
            textPeerIds :Bool)
      -> (session :Session, peering :Peering, guide :Guide, directions :Directions, credentials :List(Data));
  # A node logs in as a peer. If it belongs to the cluster, it also receives the peering. For all others, the peering is empty. `grants`
  # restricts the session to a part of what the account may do, such as "queues.publish=orders/*"; empty for no restriction. A node can log in
  # for one of its clients: `client` is the raw peer id, and `certificate` the client's membership certificate. Then the session has the
  # rights of the client. `credentials` are the node's own membership certificate, and then the successions of the authority.
  # Without `client`, `certificate` can be a renewed one of the account itself, which then also counts for its earlier sessions.
  # `release` is the caller's build. A node that does not support the cluster's level is refused.
  # Set `textPeerIds` if your library checks that Text is UTF-8. Without it, the Text fields `peer` of this session hold raw bytes.
}

interface Guide {
  # Lets a client continue when its node fails. Every client has it, whatever its rights.

  directions @0 () -> (directions :Directions);
}

struct Directions {
  leader @0 :UInt64;
  # The leader that the node knows; 0 for none.

  leads @1 :Bool;
  # Whether that is the node itself.

  lineage @2 :List(UInt64);
  # The id of the node's cluster, then those of the clusters from which it was recovered.

  nodes @3 :List(Node);
  # Some nodes of this cluster, one entry for each address.

  leadsOthers @4 :Bool;
  # Whether the node leads a placement group.

  struct Node {
    peer @0 :Data;
    address @1 :Data;
  }
}

struct Peering {
  # The capabilities between the nodes of a cluster. They are not part of a session, so clients and programs cannot have them.

  consensus @0 :Consensus;
  gossip @1 :Gossip;
}

interface Signer {
  sign @0 (challenge :Data) -> (envelope :Data);
  # Signs a challenge once, in a libp2p signed envelope of domain "ww.auth" and payload type de ea.
}

struct Session {
  # The granted capabilities. Those that were not granted are null.

  local @0 :Local;
  view @1 :View;
  queue @2 :QueueService;
  crawler @3 :CrawlService;
  members @4 :MemberAdmin;
  # Shows and changes the members of the consensus, and copies its state.

  extra @5 :List(Extra);
  # Further capabilities from the application that embeds the node.

  executor @6 :Executor;
  pubSub @7 :PubSub.Router;
  anchor @8 :Anchor;
  # The root anchor. Its children are the nodes of the cluster, by peer id.

  channels @9 :Channels;
  registry @10 :Registry;

  account @11 :Account;
  # For people: the account that logged in, and its rights.

  names @12 :ProcessNames;
  blobs @13 :BlobStore;
  machines @14 :MachineService;
  http @15 :HttpService;

  programs @16 :ProgramService;
  # Detached programs: the service "detach".

  struct Account {
    peer @0 :Data;
    # The raw bytes of its peer id.

    roles @1 :List(Text);
    end @2 :Int64;
    # The end of its certificate, in seconds since 1970; 0 without a certificate.

    rule @3 :Text;
    # What decided about its rights.

    grants @4 :List(Text);
    # What it may do, such as "queues.publish=orders/*".
  }

  struct Extra {
    name @0 :Text;
    capability @1 :Capability;
  }

  struct Local {
    # The node that serves the session.

    peer @0 :Text;
    # Its peer id: in base58 after a login with `textPeerIds`, and otherwise the raw bytes.

    server @1 :UInt64;
    host @2 :Text;
    version @3 :Text;
    release @4 :Release;

    absent @5 :List(Text);
    # The services of the modules that it lacks.
  }
}
