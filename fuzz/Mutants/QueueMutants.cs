namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Bugs in queues, keys and their files. Most affect all replicas alike, so comparing replicas cannot reveal them. Tests must find them by
/// running random commands against <c>QueueMachine</c> and a model.
/// </summary>
internal static class QueueMutants
{
    private const string Model = "Wetware.Queue.Tests.ModelTests.The_machine_answers*";
    private const string Disk = "Wetware.Host.Tests.Queues.SharedPayloadTests.No_payload_is_lost*";

    private static readonly (Mutant Bug, string Test)[] s_all =
    [
        (
            new(
                "watch-skips-a-revision",
                "Queue/Keys/ChangeLog.cs",
                "_changes[middle].Revision < revision",
                "_changes[middle].Revision <= revision"
            ),
            Model
        ),
        (
            new(
                "key-expires-by-local-clock",
                "Queue/Keys/KeyOperations.cs",
                "state.Clock + timeToLive",
                "(ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + timeToLive"
            ),
            Model
        ),
        (new("expiry-without-revision", "Queue/Keys/KeyTable.cs", "Revision++; Remove(_tree", "Remove(_tree"), Model),
        (new("swap-accepts-later-revision", "Queue/Keys/KeyOperations.cs", ".Revision == revision", ".Revision >= revision"), Model),
        (
            new(
                "payload-freed-while-leased",
                "Queue/MessageLifecycle.cs",
                "else { queue.Line.Remove(slot);",
                "else { queue.Line.Remove(slot); _payloads.Free(_messages.Read(slot).Payload);"
            ),
            Model
        ),
        (new("priority-lost-in-snapshot", "Queue/Snapshots/SavedMessage.cs", "message.Priority,", "0,"), Model),
        (
            new(
                "group-overtakes-itself",
                "Queue/MessageLifecycle.cs",
                "Stand(queue, slot, MessageState.Waiting);",
                "Schedule(queue, slot, 0);"
            ),
            Model
        ),
        (new("captured-memory-reused", "Queue/Storage/ChunkCache.cs", "&& !chunk.IsShared", ""), Disk),
        (new("captured-file-deleted", "Queue/Storage/PayloadStore.cs", "if (IsFrozen) { _retired", "if (_isDisposed) { _retired"), Disk),
        (new("part-not-synced", "Raft/Log/Files/PartFiles.cs", "file.Sync();", ""), Disk),
        (new("snapshot-does-not-hold-parts", "Raft/Log/SnapshotWriter.cs", "_store.HoldFor(name, _table.Parts);", ""), Disk),
        (new("parts-outlive-their-snapshot", "Raft/Log/SnapshotStore.cs", "Parts.ReleaseFor(name);", ""), Disk),
    ];

    public static IEnumerable<Mutant> All => s_all.Select(static one => one.Bug);

    public static int Hunt(ulong seed) => MutantTestRunner.Hunt(s_all, seed);
}
