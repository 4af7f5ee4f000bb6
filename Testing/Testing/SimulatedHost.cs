using System.Net;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Scenarios;

namespace Wetware.Testing;

/// <summary>
/// A host of a <see cref="SimulatedCluster"/>, with an address, a clock, a disk and one program. Relative paths and the temporary folder
/// are on its disk. Threads and async code belong to the host on which they were started, and pause and die with that host's program.
/// </summary>
public sealed class SimulatedHost
{
    private const int CrashLoopStarts = 3;

    private static readonly TimeSpan s_restartDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromMinutes(2);

    private readonly Kernel _kernel;
    private readonly Func<SimulatedHost, CancellationToken, Task>? _main;
    private Life? _life;
    private bool _shouldRun;
    private int _starts;
    private int _failures;
    private Exception? _failure;

    internal SimulatedHost(Kernel kernel, string name, LogLevel logLevel, Func<SimulatedHost, CancellationToken, Task>? main)
    {
        _kernel = kernel;
        _main = main;
        Computer = kernel.Network.Add(name);
        Logs = new HostLog(kernel, name, logLevel);
    }

    /// <summary>Its name in the log and in DNS.</summary>
    public string Name => Computer.Name;

    /// <summary>Its IPv4 address.</summary>
    public IPAddress Address => new Endpoint(Computer.Address, 0).Ip;

    /// <summary>Provides loggers that write to the run's merged log of all hosts, which also receives the console output.</summary>
    public ILoggerProvider Logs { get; }

    /// <summary>Whether its program has started and not ended. It may be paused.</summary>
    public bool IsRunning => Computer.Process is { HasEnded: false };

    /// <summary>
    /// Whether <see cref="SimulatedCluster.InjectFaultsAsync"/> exempts this host from faults. If it is not set, faults hit the host only
    /// if it uses Wetware, if the cluster has no nodes, or if the test is strict. Set it to false to let them hit a mock too.
    /// </summary>
    public bool IsSpared
    {
        get;
        set
        {
            field = value;
            WantsFaults = !value;
        }
    }

    /// <summary>The free space of its disk. Set it to fill the disk, or to make room.</summary>
    public long FreeDiskBytes
    {
        get => Computer.Disk.FreeBytes;
        set => Computer.Disk.Capacity = Computer.Disk.UsedBytes + Math.Clamp(value, 0, FileSystem.DefaultCapacity);
    }

    /// <summary>The probability that a write or a sync fails, from 0 to 1.</summary>
    public double DiskErrorChance
    {
        get => Computer.Disk.ErrorChance;
        set => Computer.Disk.ErrorChance = value is >= 0 and <= 1 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    /// <summary>The usual time of a sync; 1 ms by default.</summary>
    public TimeSpan DiskLatency
    {
        get => Computer.Disk.Latency;
        set => Computer.Disk.Latency = value >= TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    internal Computer Computer { get; }

    /// <summary>Whether faults hit it even if it does not use Wetware.</summary>
    internal bool WantsFaults { get; set; }

    /// <summary>Whether the host was started as a node of the cluster. This stays true after a deployment has retired it.</summary>
    internal bool IsNode { get; set; }

    /// <summary>
    /// Counts the requests to start or stop the program, so that the end of a fault does not undo a later request of the scenario.
    /// </summary>
    internal int Orders { get; private set; }

    /// <summary>
    /// The failure to report if the program has failed after each of several starts, and so was never tested; otherwise null.
    /// </summary>
    internal Exception? CrashLoop =>
        _shouldRun && _starts >= CrashLoopStarts && _failures == _starts
            ? new InvalidOperationException($"{Name} has failed after each of its {_starts} starts", _failure)
            : null;

    /// <summary>The node of its running program, once that has started.</summary>
    internal WetwareRuntime? Node { get; set; }

    /// <summary>
    /// Starts its program, unless that runs. If the program fails with a <see cref="WetwareException"/> or an <see cref="IOException"/>,
    /// it starts again after a second. Any other exception fails the run.
    /// </summary>
    public void Start()
    {
        _shouldRun = true;
        Orders++;
        if (!IsRunning)
        {
            Note("starts");
            _starts++;
            var life = _life = new(Computer.Start(), new(), new(TaskCreationOptions.RunContinuationsAsynchronously));
            life.Process.Spawn(() => LiveAsync(life));
        }
    }

    /// <summary>Cancels the token of its program, as SIGTERM would, and waits for its end. The run fails if that takes two minutes.</summary>
    public async Task StopAsync()
    {
        _shouldRun = false;
        Orders++;
        if (IsRunning && Program is var life)
        {
            Note("is asked to stop");
            life.Process.Spawn(life.Stop.CancelAsync);
            await life.Ended.Task.WaitAsync(s_stopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!life.Process.HasEnded)
            {
                throw new HangException($"{Name} has not stopped within {s_stopTimeout}");
            }
        }
    }

    /// <summary>Ends its program at once, as SIGKILL does. Its connections close, and all its writes survive.</summary>
    public void Kill() => Crash("is killed", Program.Process.Kill);

    /// <summary>Cuts its power. Its connections fall silent, and writes that were not synced are lost or torn.</summary>
    public void PowerOff() => Crash("loses power", Computer.PowerOff);

    /// <summary>Freezes all threads of its program, as SIGSTOP does.</summary>
    public void Pause()
    {
        Note("pauses");
        _kernel.Call(Program.Process.Pause);
    }

    /// <summary>Lets a paused program continue.</summary>
    public void Resume()
    {
        if (Computer.Process is { IsPaused: true, HasEnded: false } process)
        {
            Note("resumes");
            process.Resume();
        }
    }

    /// <summary>Moves its wall clock forward or back. Its timers and stopwatches do not notice.</summary>
    public void StepClock(TimeSpan step)
    {
        Note($"steps its clock by {step}");
        Computer.ClockOffset += step;
    }

    /// <summary>Gives it an empty disk.</summary>
    /// <exception cref="InvalidOperationException">The host's program is still running.</exception>
    public void Wipe()
    {
        if (IsRunning)
        {
            throw new InvalidOperationException($"stop or kill {Name} before you wipe its disk");
        }

        Note("gets an empty disk");
        Computer.ReplaceDisk();
    }

    /// <summary>Runs code in the process of its node. Do not use the node outside that code.</summary>
    /// <exception cref="WetwareException">No node runs (<see cref="FailureReason.Unavailable"/>), or it died meanwhile (<see cref="FailureReason.OutcomeUnknown"/>).</exception>
    /// <exception cref="InvalidOperationException">The application has the lean runtime. Use a client instead.</exception>
    public async Task<T> RunAsync<T>(Func<WetwareNode, Task<T>> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        if (Node is not (null or WetwareNode))
        {
            throw new InvalidOperationException(
                $"{Name} has the lean runtime, which is no WetwareNode; call it through cluster.ConnectAsync"
            );
        }

        return await CallAsync(node => work((WetwareNode)node)).ConfigureAwait(false);
    }

    /// <inheritdoc cref="RunAsync{T}(Func{WetwareNode, Task{T}})" path="/summary"/>
    internal async Task<T> CallAsync<T>(Func<WetwareRuntime, Task<T>> work)
    {
        var node = Node ?? throw new WetwareException(FailureReason.Unavailable, $"no node runs on {Name}");
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var life = Program;
        life.Calls.Add(Abandon);
        life.Process.Spawn(async () =>
        {
            var call = Task.Run(() => work(node));
            await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            life.Calls.Remove(Abandon);
            result.TrySetFromTask(call);
        });
        return await result.Task.ConfigureAwait(false);

        void Abandon() => result.TrySetException(new WetwareException(FailureReason.OutcomeUnknown, $"{Name} ended during the call"));
    }

    /// <summary>Its name.</summary>
    public override string ToString() => Name;

    private Life Program => _life ?? throw new InvalidOperationException("the host of the scenario cannot be stopped");

    private void Note(string what) => _kernel.Write("*", $"{Name} {what}", isOfApplication: true);

    private void Crash(string what, Action end)
    {
        var life = Program;
        _shouldRun = false;
        Orders++;
        Note(what);
        End(life, end);
        if (OsProcess.Current == life.Process)
        {
            Thread.Sleep(Timeout.Infinite);
        }
    }

    private void End(Life life, Action end)
    {
        _kernel.Call(end);
        Node = null;

        // Complete the waiters on the scenario's host: the calling thread may belong to the process that has just ended.
        _kernel
            .Network.Computers[0]
            .Process!.Queue("exit", () =>
            {
                life.Calls.ForEach(static abandon => abandon());
                life.Ended.TrySetResult();
            });
    }

    private async Task LiveAsync(Life life)
    {
        try
        {
            await _main!(this, life.Stop.Token).ConfigureAwait(false);
            Note("exits");
        }
        catch (OperationCanceledException) when (life.Stop.IsCancellationRequested)
        {
            Note("exits");
        }
        catch (Exception failure) when (IsOfEnvironment(failure))
        {
            Note($"fails: {failure.Message}");
            _failures++;
            _failure = failure;
            _kernel.After(s_restartDelay, Restart);
        }
        catch (Exception failure)
        {
            Note($"crashes: {failure.Message}");
            _kernel.Scheduler.Fail(failure);
        }

        // Yield first. The program may have been completed inline by code that the kill below would otherwise leave running.
        await Task.Yield();
        End(life, life.Process.Kill);

        void Restart()
        {
            if (_shouldRun && _life == life)
            {
                Start();
            }
        }
    }

    private static bool IsOfEnvironment(Exception failure) =>
        failure is AggregateException all
            ? all.InnerExceptions.All(IsOfEnvironment)
            : failure is (WetwareException and not WetwareOptionsException) or IOException;

    /// <summary>One run of the program.</summary>
    private sealed record Life(OsProcess Process, CancellationTokenSource Stop, TaskCompletionSource Ended)
    {
        /// <summary>For each call in progress in this process, the action that fails it when the process ends.</summary>
        public List<Action> Calls { get; } = [];
    }
}
