using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Samples which programs want to run, and confines the threads of busy accounts to their share of the processors. Several nodes in one
/// process do not coordinate their shares. Sampling runs only while there are programs. Threads that a confined thread creates are not
/// confined, because .NET gives each new thread all processors. Safe for concurrent use.
/// </summary>
/// <param name="reserved">The number of processors that the node wants for itself.</param>
/// <param name="jobs">Supervises the background task that takes the samples.</param>
internal sealed class ProcessorShares(int reserved, JobSupervisor jobs)
{
    // The share of an account's load that carries over to the next sample, so that a short pause does not end its confinement.
    private const double Decay = 0.7;

    // The pause between samples grows by one interval for this many threads, which keeps the cost of sampling below 1 %.
    private const int ThreadsPerPause = 1_000;

    private readonly ConcurrentDictionary<int, ProgramThread> _threads = [];
    private readonly Lock _lock = new();
    private volatile Dictionary<PeerId, int[]> _plan = [];
    private bool _isSampling;

    /// <summary>
    /// The processors on which the process may run. Under a CPU quota, programs are confined to the first few of this list. The list then
    /// starts at a random processor, so that nodes on one host do not all choose the same ones.
    /// </summary>
    private int[] All { get; } = OperatingSystem.IsLinux() ? Rotated(LinuxThreads.Processors(Environment.ProcessId)) : [];

    /// <summary>Registers the current thread as one that runs or compiles a program. Returns null on other systems than Linux.</summary>
    public ProgramThread? Enter(PeerId account)
    {
        if (LinuxThreads.Current is not (> 0 and var id))
        {
            return null;
        }

        var thread = new ProgramThread(id, account, All, Remove);
        LinuxThreads.LengthenSlice();
        Add(thread);
        return thread;
    }

    private void Add(ProgramThread thread)
    {
        Invariant.Check(_threads.TryAdd(thread.Id, thread));
        lock (_lock)
        {
            if (!_isSampling)
            {
                _isSampling = true;
                jobs.Guard.Queue(shares => _ = jobs.WatchAsync("processor shares", shares.SampleAsync(), CancellationToken.None), this);
            }
        }
    }

    private void Remove(ProgramThread thread) => Invariant.Check(_threads.TryRemove(thread.Id, out _));

    /// <summary>The processors on which an account's programs may run; null for all processors.</summary>
    public int[]? Of(PeerId account) => _plan.GetValueOrDefault(account);

    private static int[] Rotated(int[] all) =>
        Environment.ProcessorCount < all.Length && Random.Shared.Next(all.Length) is var first ? [.. all[first..], .. all[..first]] : all;

    private async Task SampleAsync()
    {
        var loads = new Dictionary<PeerId, double>();
        do
        {
            await Task.Delay(Limits.SampleMilliseconds * (1 + (_threads.Count / ThreadsPerPause))).ConfigureAwait(false);
            var threads = _threads.Values;
            var runnable = threads.Where(static thread => thread.SampleRunnable()).CountBy(static thread => thread.Account).ToDictionary();
            loads = loads
                .Keys.Union(runnable.Keys)
                .Select(account => (account, Math.Max(runnable.GetValueOrDefault(account), loads.GetValueOrDefault(account) * Decay)))
                .Where(static load => load.Item2 > 0.5)
                .ToDictionary();
            _plan = Plan(loads);
            foreach (var thread in threads)
            {
                thread.Confine(Of(thread.Account));
            }
        } while (GoesOn());
    }

    private bool GoesOn()
    {
        lock (_lock)
        {
            return _isSampling = !_threads.IsEmpty || _plan.Count > 0;
        }
    }

    private Dictionary<PeerId, int[]> Plan(Dictionary<PeerId, double> loads)
    {
        var busy = loads.OrderBy(static load => load.Value).ToArray();
        var processors = Math.Max(1, Math.Min(All.Length, Environment.ProcessorCount));
        var ranges = ProcessorPlan.Divide([.. busy.Select(static load => (int)Math.Round(load.Value))], processors, reserved);
        return busy.Zip(ranges ?? [], (load, range) => (load.Key, All[range])).ToDictionary();
    }
}
