using System.Collections.Concurrent;
using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Samples which programs want to run, and confines busy accounts to their processors. It serves all nodes of the process,
/// and runs only while there are programs. Safe for concurrent use.
/// </summary>
internal static class ProcessorShares
{
    // The part of a load that the next sample keeps, so that a short pause does not free an account.
    private const double Decay = 0.7;

    // Each further thousand threads lengthens the pause between samples by as much again, which keeps their cost below 1 %.
    private const int ThreadsPerPause = 1_000;

    private static readonly ConcurrentDictionary<int, ProgramThread> s_threads = [];
    private static readonly Lock s_lock = new();
    private static volatile Dictionary<PeerId, int[]> s_plan = [];
    private static bool s_isSampling;

    /// <summary>The processors of the process. Under a quota, a plan uses only some, so each process starts at another one.</summary>
    private static int[] All { get; } = OperatingSystem.IsLinux() ? Rotated(LinuxThreads.Processors(Environment.ProcessId)) : [];

    /// <summary>Makes the current thread one of a program. Returns null on other systems.</summary>
    public static ProgramThread? Enter(PeerId account, int reserved)
    {
        if (LinuxThreads.Current is not (> 0 and var id))
        {
            return null;
        }

        var thread = new ProgramThread(id, account, reserved, All, Remove);
        LinuxThreads.LengthenSlice();
        Add(thread);
        return thread;
    }

    private static void Add(ProgramThread thread)
    {
        Invariant.Check(s_threads.TryAdd(thread.Id, thread));
        lock (s_lock)
        {
            if (!s_isSampling)
            {
                s_isSampling = true;
                ThreadPool.UnsafeQueueUserWorkItem(static state => _ = SampleAsync(), null);
            }
        }
    }

    private static void Remove(ProgramThread thread) => Invariant.Check(s_threads.TryRemove(thread.Id, out _));

    /// <summary>Where the programs of an account may run; null for everywhere.</summary>
    public static int[]? Of(PeerId account) => s_plan.GetValueOrDefault(account);

    private static int[] Rotated(int[] all) =>
        Environment.ProcessorCount < all.Length && Random.Shared.Next(all.Length) is var first ? [.. all[first..], .. all[..first]] : all;

    private static async Task SampleAsync()
    {
        var (loads, known) = (new Dictionary<PeerId, double>(), new HashSet<int>());
        do
        {
            await Task.Delay(Limits.SampleMilliseconds * (1 + (s_threads.Count / ThreadsPerPause))).ConfigureAwait(false);
            var (threads, old) = (s_threads.Values, s_plan);
            var runnable = threads.Where(static thread => thread.SampleRunnable()).CountBy(static thread => thread.Account).ToDictionary();
            loads = loads
                .Keys.Union(runnable.Keys)
                .Select(account => (account, Math.Max(runnable.GetValueOrDefault(account), loads.GetValueOrDefault(account) * Decay)))
                .Where(static load => load.Item2 > 0.5)
                .ToDictionary();
            var plan = Plan(loads, threads.Select(static thread => thread.Reserved).DefaultIfEmpty().Max());
            known = old.Count == 0 && plan.Count > 0 ? LinuxThreads.List(Environment.ProcessId) : known;
            s_plan = plan;
            foreach (var thread in threads)
            {
                thread.Confine(Of(thread.Account));
            }

            known = old.Count > 0 ? FreeHeirs(known) : known;
        } while (GoesOn());
    }

    private static bool GoesOn()
    {
        lock (s_lock)
        {
            return s_isSampling = !s_threads.IsEmpty || s_plan.Count > 0;
        }
    }

    private static Dictionary<PeerId, int[]> Plan(Dictionary<PeerId, double> loads, int reserved)
    {
        var busy = loads.OrderBy(static load => load.Value).ToArray();
        var processors = Math.Max(1, Math.Min(All.Length, Environment.ProcessorCount));
        var ranges = ProcessorPlan.Divide([.. busy.Select(static load => (int)Math.Round(load.Value))], processors, reserved);
        return busy.Zip(ranges ?? [], static (load, range) => (load.Key, All[range])).ToDictionary();
    }

    /// <summary>A new thread inherits the processors of its starter, and a program can make the pool start one.</summary>
    private static HashSet<int> FreeHeirs(HashSet<int> known)
    {
        var all = LinuxThreads.List(Environment.ProcessId);
        foreach (var id in all.Where(id => !known.Contains(id) && !s_threads.ContainsKey(id)))
        {
            LinuxThreads.Confine(id, All);
        }

        return all;
    }
}
