@0xefdb584cd415f06f;
# The services that a session grants to clients.

using Outcome = import "consensus.capnp".Outcome;

interface QueueService {
  # The replicated queues. Commands and replies are the messages of queue.capnp. `group` is a placement group; 0 means the first one.

  propose @0 (command :Data, group :UInt64) -> (outcome :Outcome, level :UInt16, leader :Data, alarm :Bool);
  # Replicates a command and returns its reply. Works on every node, because the command is forwarded to the leader. The other results
  # are hints for later commands: the cluster level of the group, the peer id of its leader if that is another node, and whether
  # it has a disk or memory alarm.

  query @1 (query :Data, group :UInt64, stale :Bool) -> (reply :Data);
  # Answers from the replicated state, after a linearizable read. With `stale`, a replica answers at once from what it has.

  awaitReady @2 (queue :UInt32, milliseconds :UInt32, group :UInt64) -> (ready :Bool);
  # Returns when the queue has a message to lease, as far as this node knows, or when the time is over. Each new message ends one call.

  awaitChanges @3 (query :Data, milliseconds :UInt32, group :UInt64) -> (reply :Data);
  # Answers a query for changes of keys when there are some, as far as this node knows, or when the time is over.

  awaitOffset @4 (queue :UInt32, offset :UInt64, milliseconds :UInt32, group :UInt64) -> (reached :Bool);
  # Returns when the queue has had a message at this offset, as far as this node knows, or when the time is over.

  create @5 (command :Data, group :UInt64, spreads :Bool) -> (group :UInt64, reply :Data);
  # Carries out a command without a session that creates a queue. A new queue goes to the given group, or with `spreads` to one that the
  # cluster chooses. An existing queue stays where it is. From cluster level 7 on, a command for a given group other than the first can be
  # idempotent. Its record is in the first group, and the status is `repeated` unless this call has written that.

  locate @6 (prefix :Text) -> (homes :List(Home));
  # The queues outside the first group whose names start with the prefix, the oldest first.

  moves @7 (group :UInt64) -> (homes :List(Home));
  # The queues that splits have taken from a group, with their next groups. They keep their numbers.

  listRecurring @8 (name :Text, after :Text) -> (statuses :List(Data));
  # The recurring publish with a name, or without one the next few whose names follow `after`. Each is a `Status` of recurring.capnp.

  changeRecurring @9 (change :Data) -> (status :Data);
  # Carries out a `Change` of recurring.capnp. Returns the status after it, or before a removal; empty if there is none.

  hasMoved @10 (group :UInt64, queue :UInt32) -> (moved :Bool);
  # Whether a split has brought a queue to its group. If so, other groups can have idempotency records for it.

  struct Home {
    name @0 :Text;
    group @1 :UInt64;
    queue @2 :UInt32;
  }
}

interface CrawlService {
  start @0 (spec :CrawlSpec, rom :Data, filters :List(Data), isLoading :Bool) -> (id :UInt64, level :UInt16);
  # Starts a crawl on every node of the cluster. `rom` is a program that creates an item from each page; empty for none.
  # Each of `filters` gets the item of the program before it. A crawl that is loading fetches nothing until it is resumed.
  # `level` is that of the crawl; 0 from a node that knows only the options of level 1.

  status @1 (id :UInt64, hostsMax :UInt32) -> (status :CrawlStatus);

  results @2 (id :UInt64, from :UInt64, handler :Handler, archive :Bool) -> (next :UInt64);
  # Streams the results with an offset of at least `from`, and returns the offset after the last.
  # With `archive`, it streams the parts of the archive, which have offsets of their own.

  list @3 () -> (crawls :List(CrawlStatus));

  cancel @4 (id :UInt64) -> ();
  # Stops fetching. The results so far remain.

  delete @5 (id :UInt64) -> ();
  # Stops fetching, and removes the results and everything else that the crawl has stored.

  pause @6 (id :UInt64) -> ();
  resume @7 (id :UInt64) -> ();

  add @8 (id :UInt64, seeds :List(Seed)) -> ();
  # Adds start URLs to a crawl that is loading.

  struct Seed {
    url @0 :Text;
    depth @1 :UInt32;
    validators @2 :Text;
    referrer @3 :Text;
    isDone @4 :Bool;
  }

  interface Handler {
    recv @0 (offset :UInt64, page :Data) -> stream;
    # A page item or an archive part of crawl.capnp.
  }
}

struct CrawlSpec {
  seeds @0 :List(Text);
  hosts @1 :List(Text);
  # Further hosts in scope, besides those of the seeds.

  depthMax @2 :UInt32;
  pagesMax @3 :UInt64;
  # The most distinct URLs to fetch.

  workersPerNode @4 :UInt32;
  ignoreRobots @5 :Bool;
  delayMilliseconds @6 :UInt32;
  # The pause between two requests to one host, whatever nodes send them.

  rom @7 :Data;
  # Not used any more.

  romKeys @8 :Text;
  # Not used any more.

  account @9 :UInt32;
  # Who started the crawl, as in commands for the queues. Set by the service.

  fetch @10 :import "fetch.capnp".FetchSpec;
  # Null for the defaults.

  hostRequestsMax @11 :UInt32;
  hostPagesMax @12 :UInt64;
  delayFactor @13 :Float64;
  include @14 :List(Text);
  exclude @15 :List(Text);
  scores @16 :List(Text);
  schemes @17 :List(Text);
  ports @18 :List(UInt16);
  languages @19 :List(Text);
  subdomains @20 :Bool;
  allowTraps @21 :Bool;
  skipSimilar @22 :Bool;
  itemSchema @23 :Text;
  # See docs/guides/crawler.md.

  byDomain @25 :Bool;
  # The hosts of a registrable domain count as one.

  partitions @26 :UInt32 = 1;
  # The number of placement groups that share the frontier.

  programLimits @24 :List(Text);
  # The limits for the programs of the account, as in policies. Set by the service.

  extract @27 :import "fetch.capnp".ExtractSpec;
  checkLinks @28 :Bool;
  # These two need cluster level 2.

  level @29 :UInt16;
  # The cluster level when the crawl began; 0 for the first. Set by the service.

  hostWaitMilliseconds @30 :Int64 = -1;
  # The longest wait for a host that is down; negative for the default.

  acceptedStatuses @31 :List(UInt16);
  checkFragments @32 :Bool;
  # These three need cluster level 4.

  pageRequisites @33 :Bool;
  # Assets need not be included or within the depth. The service clears it below cluster level 5.
}

struct CrawlStatus {
  id @0 :UInt64;
  seeds @1 :List(Text);
  waiting @2 :UInt64;
  leased @3 :UInt64;
  found @4 :UInt64;
  # The number of distinct accepted URLs.

  results @5 :UInt64;
  duplicates @6 :UInt64;
  # The number of URLs that were rejected because they were known.

  retries @7 :UInt64;
  state @8 :State;
  enum State { running @0; done @1; cancelled @2; paused @3; failed @4; loading @5; }

  reason @9 :Text;
  # Why the crawl failed or paused by itself.

  pages @10 :UInt64;
  refused @11 :UInt64;
  failed @12 :UInt64;
  traps @13 :UInt64;
  bytes @14 :UInt64;
  overBudget @15 :UInt64;
  hostCount @16 :UInt32;
  hosts @17 :List(Host);

  partitions @19 :UInt32 = 1;
  account @18 :UInt32;
  # Who started the crawl. Only in the replicated state.

  fields @20 :List(Text);
  # The names of the fields that the crawl extracts.

  lossRules @21 :CrawlSpec;
  # For a crawl that makes items, the options that decide which of its URLs are lost. Only in the answer of `status`.

  struct Host {
    name @0 :Text;
    waiting @1 :UInt64;
    leased @2 :UInt64;
    pages @3 :UInt64;
    refused @4 :UInt64;
    failed @5 :UInt64;
    retries @6 :UInt64;
    delayMilliseconds @7 :UInt32;
    restMilliseconds @8 :UInt32;
  }
}
