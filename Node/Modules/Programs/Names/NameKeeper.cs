using System.Collections.Concurrent;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Services.Processes;

namespace Wetware.Host.Services.Names;

/// <summary>
/// Names the processes of this node, renews the lease that keeps their names valid, and removes a name when its process ends. Safe for
/// concurrent use.
/// </summary>
internal sealed class NameKeeper : IAsyncDisposable
{
    private readonly NameBook _book;
    private readonly ProcessTable _processes;
    private readonly IHosts _hosts;
    private readonly BackgroundJob _job;
    private readonly ConcurrentDictionary<ulong, bool> _watched = new();
    private readonly NameCount _count = new();
    private bool _needsSweep;
    private bool _hasNames;

    public NameKeeper(NameBook book, ProcessTable processes, IHosts hosts)
    {
        (_book, _processes, _hosts) = (book, processes, hosts);
        _job = new BackgroundJob(
            "the names of processes",
            TimeSpan.FromMilliseconds(Limits.LeaseMilliseconds / 5),
            RoundAsync,
            processes.Jobs
        );
    }

    public Task PutAsync(string environment, string name, ProcessAddress process, CancellationToken cancellationToken) =>
        PutAsync(environment, name, process, mayReplace: null, cancellationToken);

    /// <summary>
    /// Gives a name to an instance of a detached program on this node. It takes the name from another process only if
    /// <paramref name="isInCharge"/> returns true.
    /// </summary>
    public async Task TakeOverAsync(string environment, string name, ProcessAddress process, Func<bool> isInCharge)
    {
        if (await _book.GetAsync($"{environment}/{name}").ConfigureAwait(false) != process)
        {
            await PutAsync(environment, name, process, isInCharge, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task PutAsync(
        string environment,
        string name,
        ProcessAddress process,
        Func<bool>? mayReplace,
        CancellationToken cancellationToken
    )
    {
        if (process.Node == _processes.Server)
        {
            Watch(process);
        }
        else if (!NameBook.IsForeign(process.Node))
        {
            var owner = _hosts.Resolve(process.Node.ToString());
            var remote =
                owner.IsNone || owner == _hosts.Self
                    ? throw new WetwareException(FailureReason.NotFound, $"there is no node {process.Node} in the cluster")
                    : await _hosts.ConnectAsync(owner).ConfigureAwait(false);
            using var answer = remote.Session.Wire.Names.Put(environment, name, process.Node.Value, process.Process, cancellationToken);
            await answer.ConfigureAwait(false);
            return;
        }

        try
        {
            using var counted = _count.Begin(environment);
            // The write ignores cancellation. Otherwise, it could be applied after the sweep below, which would then miss the name.
            await _book.PutAsync($"{environment}/{name}", process, mayReplace, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            SweepSoon();
        }
    }

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    private void Watch(ProcessAddress process)
    {
        var ended = _processes.Find(process.Process)?.Completion
            ?? throw new WetwareException(FailureReason.NotFound, $"there is no process {process.Process} on node {process.Node}");
        if (_watched.TryAdd(process.Process, true))
        {
            _processes.Jobs.Guard.ContinueAfter(ended, () =>
            {
                Invariant.Check(_watched.TryRemove(process.Process, out _));
                SweepSoon();
            });
        }
    }

    private void SweepSoon()
    {
        Volatile.Write(ref _needsSweep, true);
        _job.Wake();
    }

    private async Task<bool> RoundAsync(CancellationToken stop)
    {
        var isSwept = !Interlocked.Exchange(ref _needsSweep, false);
        try
        {
            isSwept = isSwept || await SweepAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.CompareExchange(ref _needsSweep, !isSwept, false);
        }

        if (_hasNames)
        {
            await _book.RenewAsync(_processes.Server, stop).ConfigureAwait(false);
        }

        return _hasNames || !isSwept;
    }

    /// <summary>
    /// Removes the names of this node's ended processes, and of nodes that are gone. Returns false if a name changed meanwhile, so that the
    /// sweep must be repeated.
    /// </summary>
    private async Task<bool> SweepAsync(CancellationToken stop)
    {
        _count.BeginSweep();
        var ended = (await _book.ListAsync("").ConfigureAwait(false)).ToLookup(entry =>
            entry.Process.Node == _processes.Server
                ? _processes.Find(entry.Process.Process) is null
                : !entry.Counts && _hosts.Resolve(entry.Process.Node.ToString()).IsNone
        );
        _count.EndSweep(ended[false].Select(static entry => entry.Path.Split('/', 2)[0]));
        _hasNames = ended[false].Any(entry => entry.Process.Node == _processes.Server);
        var removals = ended[true].Chunk(Limits.SweepCountMax).Select(some => _book.RemoveAsync(some, stop));
        return !(await Task.WhenAll(removals).ConfigureAwait(false)).Contains(false);
    }
}
