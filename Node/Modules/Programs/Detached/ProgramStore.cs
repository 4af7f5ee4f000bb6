using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Host.Services.Queues;
using Wetware.Membership.Routing;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// The keys of detached programs (those that the cluster keeps running): their specifications, the states and locks of their instances, and
/// a version key, whose revision changes with each change of a specification. Safe for concurrent use.
/// </summary>
internal sealed class ProgramStore(ReservedKeys keys, LeanNodes lean, IHosts hosts)
{
    public const string Service = "programs";
    public const string Version = "version";
    public const string Specs = "spec/";

    public ReservedKeys Keys => keys;

    public LeanNodes Lean => lean;

    public async Task<ulong> VersionAsync() => (await keys.GetAsync(Version).ConfigureAwait(false))?.Revision ?? 0;

    public async Task<List<StoredProgram>> ListAsync() =>
        (await keys.ListAsync(Specs).ConfigureAwait(false)).ConvertAll(StoredProgram.Read);

    public async Task<StoredProgram?> FindAsync(string name) =>
        SpecRules.IsPath(name) && await keys.GetAsync(Specs + name).ConfigureAwait(false) is { } entry ? StoredProgram.Read(entry) : null;

    public async Task<ProgramSurvey> SurveyAsync(RoutingSnapshot nodes)
    {
        var states = await keys.ListAsync(Slot.States).ConfigureAwait(false);
        var locks = await keys.ListAsync(Slot.Locks).ConfigureAwait(false);
        return new(
            hosts.Self,
            nodes,
            lean.Among(nodes),
            hosts.ListLeaving(),
            states.ToDictionary(static entry => entry.Key, static entry => (ReadState(entry), entry.Revision), StringComparer.Ordinal),
            locks.ToDictionary(static entry => entry.Key, SlotLock.HolderOf, StringComparer.Ordinal)
        );
    }

    public QueueOperation Expect(string key, ulong revision) => QueueOperation.Expect(keys.Key(key), revision);

    /// <summary>Returns the conditions that neither the specification nor the state of an instance has changed.</summary>
    public QueueOperation[] Expect(Slot slot, ulong stateRevision) =>
        [Expect(Specs + slot.Program.Name, slot.Program.Revision), Expect(slot.StateKey, stateRevision)];

    /// <summary>
    /// Stores a program. Returns false if the program, the list of programs or the pin of its module has changed since the caller read it.
    /// </summary>
    public Task<bool> PutAsync(StoredProgram program, ulong revision, ulong version, QueueOperation isPinned, CancellationToken stop) =>
        keys.CommitAsync(
            [
                Expect(Version, version),
                Expect(Specs + program.Name, revision),
                isPinned,
                QueueOperation.Put(keys.Key(Specs + program.Name), program.ToBytes()),
                QueueOperation.Put(keys.Key(Version), default),
            ],
            stop
        );

    /// <summary>Removes a program. Returns false if it has changed since the caller read it.</summary>
    public async Task<bool> RemoveAsync(StoredProgram program, CancellationToken stop)
    {
        var isRemoved = await DeleteAsync(Specs + program.Name, program.Revision, stop).ConfigureAwait(false);

        // A new version tells the nodes about the removal. It is a separate write, because a full disk refuses it but allows the deletion.
        // If it fails, nodes still notice the removal within a few seconds, when they next read all programs.
        using var limit = stop.WithTimeout(Limits.Upkeep);
        await ((Task)keys.CommitAsync([QueueOperation.Put(keys.Key(Version), default)], limit.Token)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        return isRemoved;
    }

    /// <summary>Deletes a key. Returns false if it no longer has the given revision.</summary>
    public Task<bool> DeleteAsync(string key, ulong revision, CancellationToken stop) =>
        keys.CommitAsync([Expect(key, revision), QueueOperation.Delete(keys.Key(key))], stop);

    /// <summary>Stores the state of an instance. Returns false if its program or its stored state has changed meanwhile.</summary>
    public Task<bool> ReportAsync(Slot slot, ProgramInstance state, ulong stateRevision, CancellationToken stop) =>
        keys.CommitAsync([.. Expect(slot, stateRevision), QueueOperation.Put(keys.Key(slot.StateKey), Encode(state))], stop);

    private static byte[] Encode(ProgramInstance state)
    {
        using var message = new MessageBuilder();
        ProgramCodec.Write(message.InitRoot<ProgramService.Instance.Builder>(), state);
        return message.ToArray();
    }

    private static ProgramInstance ReadState(KeyEntry entry)
    {
        using var message = new MessageReader();
        message.Open(entry.Value);
        return ProgramCodec.Read(message.GetRoot<ProgramService.Instance.Reader>());
    }
}
