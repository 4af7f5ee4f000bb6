using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Host.Sessions;
using Wetware.Rpc;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// The programs of a node, as a tree whose root is the node itself. When a program ends, its children are killed. Invariant: every parent
/// is the root or is running. Safe for concurrent use.
/// </summary>
internal sealed class ProcessTable(ProcessOptions options, ILogger logger, JobSupervisor? jobs = null) : IAsyncDisposable
{
    /// <summary>The pid of the node itself.</summary>
    public const uint Root = 1;

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, GuestProcess> _live = [];
    private readonly Dictionary<PeerId, int> _accounts = [];
    private readonly Dictionary<PeerId, GuestTurns> _turns = [];
    private readonly GuestStacks _stacks = new();
    private readonly HashSet<Task> _ending = [];
    private readonly Quotas _quotas = new(options);
    private readonly ChangeSignal _changed = new();
    private uint _lastPid = Root;
    private bool _isClosed;
    private BackgroundJob? _watch;

    /// <summary>Identifies this run of the node's process; the default value outside a node.</summary>
    public ServerId Server { get; set; }

    /// <summary>The budget that is charged for the memory of the programs' connections.</summary>
    public PeerMemory PeerMemory { get; init; } = new(MemoryBudget.Process);

    /// <summary>Watches the background jobs of programs.</summary>
    public JobSupervisor Jobs { get; } = jobs ?? new(logger, TimeProvider.System);

    /// <summary>Divides the processors among the accounts that run or compile programs.</summary>
    public ProcessorShares Shares { get; } = new(options.ReservedProcessors, jobs ?? new(logger, TimeProvider.System));

    /// <summary>The number of running programs.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _live.Count;
            }
        }
    }

    /// <summary>
    /// Completes when the next program starts or ends. To miss no change, read this property first, then the state, then await, and repeat.
    /// </summary>
    public Task Changed => _changed.Next;

    /// <summary>Starts a program as the child of another program, or of the root.</summary>
    /// <param name="spec">The program. The process takes ownership of its streams, unless this method throws.</param>
    /// <param name="group">The group of the new program. The parent must be the owner of the group, or visible to the group.</param>
    /// <param name="parent">The pid of the parent; 0 for the owner of the group.</param>
    /// <exception cref="RpcException">A limit is reached, the group has ended, or the parent is not visible to the group.</exception>
    public GuestProcess Start(ProcessSpec spec, ProcessGroup group, uint parent = 0)
    {
        var process = Add(spec, group, parent == 0 ? group.Owner : parent);
        try
        {
            process.Start(Remove);
        }
        catch (OutOfMemoryException)
        {
            // The base library throws this if the system cannot create another thread.
            process.Dispose();
            Remove(process);
            throw new WetwareException(FailureReason.Exhausted, "the node has no thread left for another process");
        }

        lock (_lock)
        {
            _ending.Add(process.Completion);
            _watch ??= new BackgroundJob(
                "the quotas of programs",
                TimeSpan.FromMilliseconds(Limits.QuotaMilliseconds),
                _ => Task.FromResult(EnforceQuotas()),
                Jobs
            );
            _watch.Wake();
        }

        Log.ProcessStarted(logger, process.Pid, process.Parent, process.Cid.ToString());
        _ = LogAsync(process);
        return process;
    }

    /// <summary>
    /// The programs that a process group may list and kill, parents before children. A group that was created inside another sees its own
    /// programs. Any other group sees the children of its owner (the parent process of its programs), but those of other accounts only if
    /// it belongs to an operator or to the node. A group also sees all descendants of the programs that it sees.
    /// </summary>
    public List<GuestProcess> List(ProcessGroup group)
    {
        lock (_lock)
        {
            return Seen(group);
        }
    }

    /// <summary>Finds a process that a group sees.</summary>
    public bool TryFind(ProcessGroup group, uint pid, [NotNullWhen(true)] out GuestProcess? process)
    {
        lock (_lock)
        {
            return _live.TryGetValue(pid, out process) && Sees(group, pid);
        }
    }

    /// <summary>Finds a process of any group; null if it does not run.</summary>
    public GuestProcess? Find(ulong pid)
    {
        lock (_lock)
        {
            return pid > uint.MaxValue ? null : _live.GetValueOrDefault((uint)pid);
        }
    }

    /// <summary>
    /// Creates a process group inside another one. The new group can end by itself, and ends with the outer group at the latest.
    /// </summary>
    /// <exception cref="RpcException">The group has ended, or is inside too many others.</exception>
    public ProcessGroup Lease(ProcessGroup above)
    {
        lock (_lock)
        {
            CheckAlive(above);
            return above.Depth < Limits.ExecutorDepthMax
                ? new ProcessGroup(above)
                : throw new WetwareException(
                    FailureReason.TooLarge,
                    $"an executor is leased from another at most {Limits.ExecutorDepthMax} times over"
                )
                {
                    Limit = ExceededLimit.Of(Limits.ExecutorDepthMax),
                };
        }
    }

    /// <summary>
    /// Ends a group: kills the programs that were started in it, with their descendants. No further program can be started in it.
    /// </summary>
    public void End(ProcessGroup group)
    {
        List<GuestProcess> members;
        lock (_lock)
        {
            group.End();
            Invariant.Check(group.IsOver);
            members = Reaper.Doom(Select(process => group.Contains(process.Group)));
        }

        _ = Reaper.KillAsync(members);
    }

    /// <summary>Kills a process and its descendants.</summary>
    public void Kill(GuestProcess process)
    {
        List<GuestProcess> below;
        lock (_lock)
        {
            below = Reaper.Doom(Descendants(process));
        }

        process.Kill();
        _ = Reaper.KillAsync(below);
    }

    /// <summary>Kills all programs, and waits until they have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] ending;
        lock (_lock)
        {
            _isClosed = true;
            foreach (var process in _live.Values)
            {
                process.Kill();
            }

            ending = [.. _ending];
        }

        if (_watch is not null)
        {
            await _watch.DisposeAsync().ConfigureAwait(false);
        }

        await Task.WhenAll(ending).ConfigureAwait(false);
    }

    private bool EnforceQuotas()
    {
        GuestProcess[] programs;
        lock (_lock)
        {
            programs = [.. _live.Values];
        }

        _quotas.Enforce(programs);
        return programs.Length > 0;
    }

    private GuestProcess Add(ProcessSpec spec, ProcessGroup group, uint parent)
    {
        lock (_lock)
        {
            CheckAlive(group);
            if (parent != group.Owner && !Sees(group, parent))
            {
                throw new WetwareException(FailureReason.NotFound, $"the parent process {parent} does not exist");
            }

            if (_live.Count >= options.CountMax)
            {
                throw new WetwareException(FailureReason.Exhausted, $"the node already runs {options.CountMax} processes")
                {
                    Limit = ExceededLimit.Of(options.CountMax),
                };
            }

            if (group.Budget.Processes >= options.SessionCountMax)
            {
                throw new WetwareException(FailureReason.Exhausted, $"the session already runs {options.SessionCountMax} processes")
                {
                    Limit = ExceededLimit.Of(options.SessionCountMax),
                };
            }

            CheckAccount(group.Budget);
            var process = new GuestProcess(NextPid(), parent, spec, group, LimitsOf(spec, group.Budget), Jobs.Time.GetUtcNow())
            {
                Server = Server,
                PeerMemory = PeerMemory,
                OnCallError = (id, failure) => Log.CallFailed(logger, id, failure),
                Folders = [.. options.Folders, .. spec.Folders],
                Shares = Shares,
            };
            _live.GetValueOrDefault(parent)?.HasHadChildren = true;
            Charge(group.Budget, 1);
            Invariant.Check(group.Budget.Processes <= _live.Count + 1);
            _live.Add(process.Pid, process);
            Invariant.Check(parent == Root || _live.ContainsKey(parent));
            _changed.Raise();
            return process;
        }
    }

    /// <summary>
    /// Enforces the limits on an account's number of programs. An account can log in several times, so its programs are counted across all
    /// its sessions.
    /// </summary>
    private void CheckAccount(SessionBudget budget)
    {
        var own = budget.Account.IsNone ? 0 : _accounts.GetValueOrDefault(budget.Account);
        if (own >= Math.Max(1, options.CountMax / 4 * 3))
        {
            throw new WetwareException(FailureReason.Exhausted, $"peer {budget.Account} already runs {own} processes on this node")
            {
                Limit = ExceededLimit.Of(options.CountMax),
            };
        }

        if (budget.Limits.CountMax is { } most && own >= most)
        {
            throw new WetwareException(FailureReason.Exhausted, $"the policy lets peer {budget.Account} run {most} processes on a node")
            {
                Limit = new ExceededLimit($"{ServiceNames.Processes}.{ProgramLimits.Count}", most),
            };
        }
    }

    private void Charge(SessionBudget budget, int processes)
    {
        budget.Processes += processes;
        if ((_accounts[budget.Account] = _accounts.GetValueOrDefault(budget.Account) + processes) == 0)
        {
            _accounts.Remove(budget.Account);
            _turns.Remove(budget.Account);
        }
    }

    private StoreOptions LimitsOf(ProcessSpec spec, SessionBudget budget)
    {
        var all = new ProgramLimits(null, options.MemoryBytesMax, options.WallTimeMax)
            .And(new ProgramLimits(WallTimeMax: spec.WallTimeMax))
            .And(budget.Limits);
        var turns = _turns[budget.Account] = _turns.GetValueOrDefault(budget.Account) ?? ChooseTurns();
        return options.StoreLimits(all.MemoryBytesMax!.Value, all.WallTimeMax) with { Turns = turns, Stacks = _stacks };
    }

    /// <summary>
    /// Chooses the run queue of an account, in which its programs take turns on the processors. Each account gets its own queue, up to a
    /// limit, and further accounts share the least used one. So the number of programs that run at the same moment has a bound.
    /// </summary>
    private GuestTurns ChooseTurns()
    {
        var used = _turns.Values.CountBy(static turns => turns).ToArray();
        return used.Length < Limits.RunQueuesMax ? new GuestTurns(Environment.ProcessorCount) : used.MinBy(static one => one.Value).Key;
    }

    private void Remove(GuestProcess process)
    {
        List<GuestProcess> orphans;
        lock (_lock)
        {
            orphans = Reaper.Doom(Descendants(process));
            Invariant.Check(_live.Remove(process.Pid));
            Charge(process.Group.Budget, -1);
            Invariant.Check(process.Group.Budget.Processes >= 0 && process.Group.Budget.Processes <= _live.Count);
            _changed.Raise();
        }

        _ = Reaper.KillAsync(orphans);
    }

    private uint NextPid()
    {
        do
        {
            _lastPid = Math.Max(_lastPid + 1, Root + 1);
        } while (_live.ContainsKey(_lastPid));

        Invariant.Check(_lastPid > Root);
        return _lastPid;
    }

    private void CheckAlive(ProcessGroup group)
    {
        if (_isClosed || group.IsOver || (group.Owner != Root && _live.GetValueOrDefault(group.Owner) is not { IsDoomed: false }))
        {
            throw new WetwareException(
                FailureReason.Closed,
                group.Owner == Root ? "the executor's session has ended" : "the executor's process has ended"
            );
        }
    }

    private static bool IsSeen(ProcessGroup group, GuestProcess process) =>
        group.IsLeased ? group.Contains(process.Group) : process.Parent == group.Owner && group.Budget.Controls(process.Group.Budget);

    /// <summary>
    /// Whether a group may list and kill a running process: it or one of its ancestors must be visible to the group. If an ancestor has
    /// just ended, the answer may be false, which is harmless because its children are about to end.
    /// </summary>
    private bool Sees(ProcessGroup group, uint pid)
    {
        while (_live.TryGetValue(pid, out var process))
        {
            if (IsSeen(group, process))
            {
                return true;
            }

            pid = process.Parent;
        }

        return false;
    }

    private List<GuestProcess> Descendants(GuestProcess process) =>
        process.HasHadChildren ? Select(child => child.Parent == process.Pid) : [];

    private List<GuestProcess> Seen(ProcessGroup group) => Select(process => IsSeen(group, process));

    /// <summary>Returns the processes that match <c>isOne</c>, and all their descendants, parents before children.</summary>
    private List<GuestProcess> Select(Func<GuestProcess, bool> isOne)
    {
        var found = new List<GuestProcess>();
        var parents = new HashSet<uint>();
        foreach (var process in _live.Values.OrderBy(static process => process.Began).ThenBy(static process => process.Pid))
        {
            if (isOne(process) || parents.Contains(process.Parent))
            {
                parents.Add(process.Pid);
                found.Add(process);
            }
        }

        return found;
    }

    private async Task LogAsync(GuestProcess process)
    {
        var end = await process.Completion.ConfigureAwait(false);
        lock (_lock)
        {
            _ending.Remove(process.Completion);
        }

        Log.ProcessEnded(logger, process.Pid, end.Ending.ToString(), end.ExitCode, end.Reason);
    }
}
