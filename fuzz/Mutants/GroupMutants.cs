namespace Wetware.Fuzz.Mutants;

/// <summary>Bugs in outboxes and in the moves of placement groups, which <c>fuzz groups</c> must find.</summary>
internal static class GroupMutants
{
    private const string Outbox = "Node/Runtime/Services/Queues/Relay/Outbox.cs";
    private const string Splitter = "Node/Runtime/Services/Queues/Splits/Splitter.cs";
    private const string Replicas = "Node/Runtime/Control/Placement/Replicas.cs";

    public static readonly Mutant[] All =
    [
        Bug("outbox-delivered-twice", Outbox, "QueueOperation.Expect(Cursor, revision).In(Target.Group),", ""),
        Bug("outbox-purged-too-far", Outbox, "QueueCommand.Purge(Id, next)", "QueueCommand.Purge(Id, next + 1)"),
        Bug("split-forgets-dedupe-keys", Splitter, " TransferStep.Fingerprints,", ""),
        Bug("split-keeps-acked-messages", Splitter, "var from = 0UL;", "var from = step == TransferStep.Messages ? copied : 0;"),
        Bug(
            "partition-moved-with-two-leaders",
            Replicas,
            "&& place is { IsFounded: false, Epoch: 0 }",
            "&& log.Group(place.Id).StoredLast == LogIndex.Zero"
        ),
        Bug(
            "deleted-replica-votes",
            "Node/Runtime/Consensus/GroupSettings.cs",
            "message.Type is MessageType.MsgVote or MessageType.MsgPreVote ||",
            ""
        ),
    ];

    private static Mutant Bug(string name, string file, string before, string after) => new(name, file, before, after) { IsPlaced = true };
}
