using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// The executors (capabilities that start programs) of other nodes that one program uses. Each is leased for that program: what the program
/// starts through it is killed when the program ends, or when a connection on the way to the executor's node is lost. Safe for concurrent
/// use.
/// </summary>
internal sealed class ExecutorLeases : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private bool _isOver;

    /// <summary>Leases an executor, or returns the existing lease. The caller must dispose the result.</summary>
    /// <param name="source">The executor to lease. The caller keeps its reference.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="RpcException">The lease is refused, the program has ended, or it has too many leases.</exception>
    public async Task<Executor.Client> LeaseAsync(Executor.Client source, CancellationToken cancellationToken)
    {
        if (Find(source) is { } known)
        {
            return known;
        }

        using var answer = source.Lease(cancellationToken);
        return Add(source, (await answer.ConfigureAwait(false)).Executor);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isOver = true;
            _entries.ForEach(static entry => entry.Dispose());
            _entries.Clear();
        }
    }

    private Executor.Client? Find(Executor.Client source)
    {
        lock (_lock)
        {
            return _entries.Find(entry => entry.Source.IsSame(source.Capability))?.Hand();
        }
    }

    private Executor.Client Add(Executor.Client source, Executor.Client lease)
    {
        lock (_lock)
        {
            if (_isOver)
            {
                throw new WetwareException(FailureReason.Closed, "the program has ended");
            }

            if (_entries.Find(entry => entry.Source.IsSame(source.Capability)) is { } first)
            {
                return first.Hand();
            }

            foreach (var lost in _entries.FindAll(static entry => entry.IsLost))
            {
                lost.Dispose();
                _entries.Remove(lost);
            }

            if (_entries.Count >= Limits.ProcessLeasesMax)
            {
                throw new WetwareException(
                    FailureReason.Exhausted,
                    $"the program already leases executors on {Limits.ProcessLeasesMax} nodes"
                )
                {
                    Limit = ExceededLimit.Of(Limits.ProcessLeasesMax),
                };
            }

            var entry = new Entry(source.Capability.AddRef(), lease.Capability.AddRef());
            _entries.Add(entry);
            Invariant.Check(_entries.Count <= Limits.ProcessLeasesMax);
            return entry.Hand();
        }
    }

    /// <summary>A lease. The program can pass it on, but it ends with the program.</summary>
    private sealed class Entry(Capability source, Capability lease) : IDisposable
    {
        private readonly RevocableCapability _handed = new(lease);

        public Capability Source => source;

        public bool IsLost => lease.Error is not null;

        public Executor.Client Hand() => new(_handed.Capability.AddRef());

        public void Dispose()
        {
            _handed.Revoke("the executor's process has ended");
            _handed.Dispose();
            lease.Dispose();
            source.Dispose();
        }
    }
}
