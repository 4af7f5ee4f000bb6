using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Modules;
using Wetware.Host.Services.Names;
using Wetware.Host.Sessions;
using Wetware.Protocol;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Creates, changes and removes the specifications of detached programs (those that the cluster keeps running). Safe for concurrent use.
/// </summary>
internal sealed class ProgramAdmin(ModuleContext node, ProgramStore store, ProgramModules modules, NameBook names, long folderBytesMax)
{
    // This node makes one change at a time. Concurrent changes would conflict, and make each other start again.
    private readonly FairSemaphore<PeerId> _writer = new(capacity: 1, holdersPerKey: 1);

    /// <summary>Creates a program, or replaces it if <c>revision</c> is not 0. Returns false if the program has another revision.</summary>
    /// <exception cref="WetwareException">The program is refused, and nothing has changed.</exception>
    public async Task<bool> PutAsync(
        Delegator caller,
        ProgramSpec spec,
        byte[] bytecode,
        ulong revision,
        bool adopts,
        CancellationToken stop
    )
    {
        spec = spec with { Anchor = spec.Anchor.Trim('/') };
        SpecRules.Check(spec, folderBytesMax);
        var old = await FindAsync(caller, spec.Name).ConfigureAwait(false);

        if (revision != 0 && revision != old?.Revision)
        {
            return false;
        }

        var rights = caller.Rights;
        spec = spec with { Node = NodeOf(spec, old), Grants = caller.Bound(spec.Grants, ListServices(rights)) };
        var readsBlobs =
            spec.Module == old?.Spec.Module || (caller.Has(ServiceNames.Blobs) && rights.Allows(ServiceNames.Blobs, GrantText.Read, ""));
        var (bytes, module) = await modules.CheckAsync(spec, bytecode, readsBlobs, rights.Account, stop).ConfigureAwait(false);
        var certificate = rights.Account == node.Peer ? node.Accounts.OwnCertificate : rights.Certificate?.Bytes ?? default;
        var id = revision != 0 ? old!.Id : BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var program = new StoredProgram(spec with { Module = module }, rights.Account, certificate, caller.SessionLimits, id, bytes.Length);
        if (revision != 0 && old!.Owner != rights.Account && !adopts)
        {
            program = program with { Owner = old.Owner, Certificate = old.Certificate };
        }

        PeerText.Require("the specification of a program", program.ToBytes().Length, ExceededLimit.Of(Limits.SpecBytesMax));
        return await _writer.RunAsync(rights.Account, () => StoreAsync(caller, program, bytes, revision, stop), stop).ConfigureAwait(false);
    }

    public async Task<bool> RemoveAsync(Delegator caller, string name, CancellationToken stop)
    {
        var isRemoved = false;
        while (!isRemoved && await FindAsync(caller, name).ConfigureAwait(false) is { } program)
        {
            isRemoved = await store.RemoveAsync(program, stop).ConfigureAwait(false);
        }

        await modules.ReleaseUnusedAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isRemoved;
    }

    /// <summary>Returns a program that the caller may change; null if there is none.</summary>
    public async Task<StoredProgram?> FindAsync(Delegator caller, string name)
    {
        caller.Rights.Require(ServiceNames.Detach, GrantText.Write, name);
        var program = await store.FindAsync(name).ConfigureAwait(false);
        return program is null || caller.Controls(program)
            ? program
            : throw new WetwareException(FailureReason.Denied, $"program '{name}' belongs to another account");
    }

    private static void Require(long amount, ExceededLimit limit, string refusal)
    {
        if (amount > limit.Value)
        {
            throw new WetwareException(FailureReason.Exhausted, refusal) { Limit = limit };
        }
    }

    private string NodeOf(ProgramSpec spec, StoredProgram? old) =>
        spec switch
        {
            { Node: "", Query: null, Count: 0 } => old is { Node.IsNone: false } ? old.Spec.Node : node.Peer.ToString(),
            _ when spec.Node.Length == 0 || spec.Node == old?.Spec.Node => spec.Node,
            _ when node.Hosts.Resolve(spec.Node.Trim('/')) is { IsNone: false } peer => peer.ToString(),
            _ => throw new WetwareException(FailureReason.NotFound, $"there is no node {spec.Node} in the cluster"),
        };

    private string[] ListServices(SessionRights rights)
    {
        using var session = node.Accounts.OpenSession(rights);
        return [.. ServiceNames.All.Union(SessionParts.Names(session.Wire), StringComparer.Ordinal)];
    }

    private async Task<bool> StoreAsync(Delegator caller, StoredProgram program, byte[] module, ulong revision, CancellationToken stop)
    {
        var retry = new Retry(Limits.BackoffMin) { Timeout = node.Options.ProposalTimeout };
        do
        {
            var version = await store.VersionAsync().ConfigureAwait(false);
            var all = await store.ListAsync().ConfigureAwait(false);
            var old = all.Find(one => one.Name == program.Name);
            if (revision == 0 && old is not null)
            {
                return caller.Controls(old) && (old with { Spec = program.Spec }).ToBytes().SequenceEqual(old.ToBytes())
                    ? true
                    : throw new WetwareException(
                        FailureReason.Conflict,
                        $"there is already another program '{old.Name}'; choose a name with --name, or see 'ww program update'"
                    );
            }

            if (revision != (old?.Revision ?? 0))
            {
                return false;
            }

            await CheckInstancesAsync(caller, program, old, [.. all.Where(one => one.Name != program.Name), program]).ConfigureAwait(false);

            // Pinning the module and storing the program ignore the caller's cancellation. A cancellation between them would leave a pinned
            // module without a program.
            if (
                await modules.PinAsync(module, CancellationToken.None).ConfigureAwait(false) is { } isPinned
                && await store.PutAsync(program, revision, version, isPinned, CancellationToken.None).ConfigureAwait(false)
            )
            {
                await (old is null ? Task.CompletedTask : modules.ReleaseUnusedAsync(stop)).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing
                );
                return true;
            }
        } while (await retry.TryAgainAsync(stop).ConfigureAwait(false));

        throw new WetwareException(
            FailureReason.Unavailable,
            "the detached programs keep changing, or no node keeps the module; try again"
        );
    }

    private async Task CheckInstancesAsync(Delegator caller, StoredProgram program, StoredProgram? old, StoredProgram[] all)
    {
        var survey = await store.SurveyAsync(node.RoutingTable).ConfigureAwait(false);
        if (program.Spec.Query is { } query && query != old?.Spec.Query && survey.NodesOf(program).Count == 0)
        {
            throw new WetwareException(FailureReason.NotFound, "the query selects no peer; see 'ww ls'");
        }

        var taken = all.SkipLast(1).SelectMany(survey.SlotsOf).Select(static slot => slot.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var slot in survey.SlotsOf(program))
        {
            caller.RequireStart(slot);
            if (taken.Contains(slot.Name))
            {
                throw new WetwareException(FailureReason.Conflict, $"an instance of another program has the name '{slot.Name}'");
            }
        }

        // Refuse a new program whose name another process holds. An instance of a detached program does not count, because the process of a
        // program that was just removed may still have the name. The stored states recognise the instances on nodes of 0.7.0, but they lag:
        // in a crash loop, process 6 has the name while the state still shows process 5.
        if (
            old is null
            && await names.GetUnlessInstanceAsync($"{StoredProgram.NameEnvironment}/{program.Name}").ConfigureAwait(false) is { } holder
            && !survey.States.Values.Any(one => one.State.Process == holder)
        )
        {
            throw new WetwareException(
                FailureReason.Conflict,
                $"process {holder.Process} on node {holder.Node} has the name '{program.Name}'; see 'ww registry ls'"
            );
        }

        if (old is null || survey.SlotsOf(program).Count() > survey.SlotsOf(old).Count() || program.Spec.Module != old.Spec.Module)
        {
            CheckQuotas(caller, survey, all);
        }
    }

    private void CheckQuotas(Delegator caller, ProgramSurvey survey, StoredProgram[] all)
    {
        var (account, limit) = (caller.Rights.Account, ExceededLimit.Of(Limits.InstancesMax));
        Require(
            all.SelectMany(survey.SlotsOf).Count(),
            limit,
            $"the cluster would have more than {limit.Value} instances of detached programs"
        );
        var own = Array.FindAll(all, one => one.Owner == account && !caller.IsOperator);
        var instances = own.SelectMany(survey.SlotsOf).Count();
        Require(
            instances * 4 / 3,
            limit,
            $"peer {account} would have more than three quarters of the {limit.Value} instances of detached programs"
        );
        Require(
            2 * own.DistinctBy(static one => one.Spec.Module).Sum(static one => one.ModuleBytes),
            new("blob-bytes-max", node.Options.BlobBytesMax),
            $"the modules of peer {account} would take more than half of a node's room for blobs"
        );
        if (caller.Rights.Programs.CountMax is { } most)
        {
            Require(
                (instances + survey.NodeCount - 1) / survey.NodeCount,
                new($"{ServiceNames.Processes}.{ProgramLimits.Count}", most),
                $"the policy lets peer {account} run {most} processes on a node"
            );
        }
    }
}
