using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// Detached programs, which outlive the session that started them. The cluster stores them, and its nodes keep them running. An account
/// sees its own programs, and an operator sees all. Safe for concurrent use. Every method throws <see cref="WetwareException"/> if the node
/// refuses the call or has no quorum.
/// </summary>
public sealed class ProgramClient
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly ISessionSource _source;

    internal ProgramClient(ISessionSource source) => _source = source;

    /// <summary>
    /// Stores a program, and pins the blob with its module. Does nothing if an identical program exists. Fails as a conflict if a different
    /// program has the name.
    /// </summary>
    /// <param name="spec">The program.</param>
    /// <param name="bytecode">Its module; empty to use the blob that <see cref="ProgramSpec.Module"/> names.</param>
    /// <param name="cancellationToken">Stops waiting. The program may have been stored.</param>
    public Task StartAsync(ProgramSpec spec, ReadOnlyMemory<byte> bytecode = default, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return PutAsync(spec, bytecode, revision: 0, adopts: false, cancellationToken);
    }

    /// <summary>Changes a program, and restarts all its instances. They keep their folders.</summary>
    /// <param name="name">The program.</param>
    /// <param name="change">Returns the new specification. It is called again after a concurrent update, or a lost answer.</param>
    /// <param name="bytecode">A new module; empty to use the blob that <see cref="ProgramSpec.Module"/> names.</param>
    /// <param name="cancellationToken">Stops waiting. The program may have been changed.</param>
    public Task UpdateAsync(
        string name,
        Func<ProgramSpec, ProgramSpec> change,
        ReadOnlyMemory<byte> bytecode = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(change);
        return ReplaceAsync(name, change, bytecode, adopts: false, cancellationToken);
    }

    /// <summary>
    /// Makes the caller, who must be an operator, the owner of a program, and restarts the program with the rights of that account.
    /// </summary>
    public Task AdoptAsync(string name, CancellationToken cancellationToken = default) =>
        ReplaceAsync(name, static spec => spec, default, adopts: true, cancellationToken);

    /// <summary>The programs, in the order of their names.</summary>
    public Task<IReadOnlyList<ProgramStatus>> ListAsync(CancellationToken cancellationToken = default) => FindAsync("", cancellationToken);

    /// <summary>One program. It fails with <see cref="FailureReason.NotFound"/> if there is none.</summary>
    public async Task<ProgramStatus> GetAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.Length > 0 && await FindAsync(name, cancellationToken).ConfigureAwait(false) is [var found]
            ? found
            : throw NotFound(name);
    }

    /// <summary>Waits until no instance of a program is pending: each has started, or says why it cannot.</summary>
    public Task<ProgramStatus> WhenStartedAsync(string name, CancellationToken cancellationToken = default) =>
        WhenStartedAsync(name, awaitsNodes: true, cancellationToken);

    /// <summary>
    /// Waits until no instance is pending. Unless <paramref name="awaitsNodes"/> is set, it fails at once if no node for the program is up.
    /// </summary>
    internal async Task<ProgramStatus> WhenStartedAsync(string name, bool awaitsNodes, CancellationToken cancellationToken)
    {
        var retry = new Retry(s_pause) { DelayMax = 4 * s_pause, Timeout = _source.OutageMax };
        while (true)
        {
            var status = await GetAsync(name, cancellationToken).ConfigureAwait(false);
            if (status.Instances.FirstOrDefault(static one => one.State == ProgramState.Pending) is not { } pending)
            {
                return status;
            }

            if ((pending.HasNoNode && !awaitsNodes) || !await retry.TryAgainAsync(cancellationToken).ConfigureAwait(false))
            {
                throw new WetwareException(
                    FailureReason.TimedOut,
                    $"program '{name}' is stored, but has not started yet: {pending.Reason}"
                );
            }
        }
    }

    /// <summary>The last 64 KiB of an instance's output and errors, across its restarts. They are in the memory of its node.</summary>
    public Task<byte[]> TailAsync(string name, ProgramInstance instance, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(instance);
        return AskAsync(
            async programs =>
            {
                using var answer = programs.Output(name, instance.Node.Bytes.ToArray(), (uint)instance.Index, cancellationToken);
                return (await answer.ConfigureAwait(false)).Output.ToArray();
            },
            cancellationToken
        );
    }

    /// <summary>Removes a program, and returns whether it existed. Its nodes then stop it, and delete its folders.</summary>
    public Task<bool> RemoveAsync(string name, CancellationToken cancellationToken = default) =>
        AskAsync(
            async programs =>
            {
                using var answer = programs.Remove(name, cancellationToken);
                return (await answer.ConfigureAwait(false)).Existed;
            },
            cancellationToken
        );

    internal static WetwareException NotFound(string name) =>
        new(FailureReason.NotFound, $"there is no detached program '{name}'; see 'ww program ls'");

    private async Task ReplaceAsync(
        string name,
        Func<ProgramSpec, ProgramSpec> change,
        ReadOnlyMemory<byte> bytecode,
        bool adopts,
        CancellationToken stop
    )
    {
        for (var isStored = false; !isStored; )
        {
            var old = await GetAsync(name, stop).ConfigureAwait(false);
            var spec = change(old.Spec);
            isStored =
                spec.Name == name
                    ? await PutAsync(spec, bytecode, old.Revision, adopts, stop).ConfigureAwait(false)
                    : throw new WetwareException(FailureReason.Invalid, "an update cannot change the name of a program");
        }
    }

    private Task<bool> PutAsync(ProgramSpec spec, ReadOnlyMemory<byte> bytecode, ulong revision, bool adopts, CancellationToken stop) =>
        AskAsync(
            async programs =>
            {
                var request = programs.PutRequest();
                ProgramCodec.Write(request.Params.InitSpec(), spec);
                request.Params.SetBytecode(bytecode.Span);
                request.Params.Revision = revision;
                request.Params.Adopts = adopts;
                using var answer = request.Send(stop);
                return (await answer.ConfigureAwait(false)).IsStored;
            },
            stop
        );

    private Task<IReadOnlyList<ProgramStatus>> FindAsync(string name, CancellationToken stop) =>
        AskAsync<IReadOnlyList<ProgramStatus>>(
            async programs =>
            {
                using var answer = programs.List(name, stop);
                var found = new List<ProgramStatus>();
                foreach (var wire in (await answer.ConfigureAwait(false)).Programs)
                {
                    found.Add(ProgramCodec.Read(wire));
                }

                return found;
            },
            stop
        );

    private Task<T> AskAsync<T>(Func<ProgramService.Client, Task<T>> ask, CancellationToken stop) =>
        _source.CallAsync(services => ask(services.Programs), stop);
}
