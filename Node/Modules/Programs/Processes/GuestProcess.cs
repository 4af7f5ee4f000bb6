using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;

namespace Wetware.Host.Services.Processes;

/// <summary>A WebAssembly program that runs on its own thread. Safe for concurrent use.</summary>
internal sealed class GuestProcess : IDisposable
{
    /// <summary>How long the last output of a killed program waits for its reader.</summary>
    private static readonly TimeSpan s_endTimeout = TimeSpan.FromSeconds(5);

    private readonly ProcessSpec _spec;
    private readonly StoreOptions _limits;
    private readonly Store _store;
    private readonly TaskCompletionSource<ProcessEnd> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private bool _isKilled;
    private bool _isOver;
    private string? _quota;

    public GuestProcess(uint pid, uint parent, ProcessSpec spec, ProcessGroup group, StoreOptions limits, DateTimeOffset began)
    {
        Invariant.Check(pid != parent && pid != ProcessTable.Root);
        Pid = pid;
        Parent = parent;
        Group = group;
        Began = began;
        _spec = spec;
        _limits = limits;
        _store = new Store(limits);
    }

    public uint Pid { get; }

    public ServerId Server { get; init; }

    /// <inheritdoc cref="Rpc.RpcOptions.OnError"/>
    public Action<string, Exception>? OnCallError { get; init; }

    public required PeerMemory PeerMemory { get; init; }

    public uint Parent { get; }

    public ProcessGroup Group { get; }

    public DateTimeOffset Began { get; }

    public IReadOnlyList<Preopen> Folders { get; init; } = [];

    public required ProcessorShares Shares { get; init; }

    /// <summary>
    /// Whether the program has ever started a child. If not, its end needs no search for descendants. Guarded by the lock of the
    /// <c>ProcessTable</c>.
    /// </summary>
    public bool HasHadChildren { get; set; }

    /// <summary>
    /// Whether the program is about to be killed, and so can start no children. Guarded by the lock of the <c>ProcessTable</c>.
    /// </summary>
    public bool IsDoomed { get; set; }

    public ProgramThread? Thread { get; private set; }

    public OutputTail? Tail => _spec.Streams.Tail;

    public Cid Cid => _spec.Cid;

    public IReadOnlyList<string> Arguments => _spec.Arguments;

    /// <summary>Completes when the program has ended and its output has been delivered. Never fails.</summary>
    public Task<ProcessEnd> Completion => _end.Task;

    /// <summary>Starts the thread.</summary>
    /// <param name="ended">Called once on that thread when the program has ended.</param>
    public void Start(Action<GuestProcess> ended) => GuestThread.Create(() => RunAndFinish(ended), _limits).Start();

    /// <summary>
    /// Releases the program's WebAssembly memory. The program must not be running. The program's thread calls this when the program ends.
    /// </summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isOver = true;
            _store.Dispose();
        }
    }

    /// <summary>Stops the program at its next function call, loop iteration or wait. Does nothing if it has ended.</summary>
    /// <param name="quota">
    /// Describes the quota that the program has exceeded. The program then ends as trapped, with this text as the reason. Null for a plain
    /// kill.
    /// </param>
    public void Kill(string? quota = null)
    {
        lock (_lock)
        {
            if (!_isOver)
            {
                (_isKilled, _quota) = (true, _quota ?? quota);
                _store.Interrupt();
                Thread?.Hurry();
            }
        }
    }

    private void RunAndFinish(Action<GuestProcess> ended)
    {
        Invariant.Check(!_isOver && !_end.Task.IsCompleted);
        using var watch = ProgramWatch.Begin(Cid, Pid, Parent);
        var end = Run();
        if (_isKilled && end.Ending != Protocol.Wire.Ending.Exited)
        {
            // A killed program ends as killed, even if the interruption surfaced as an exception of a host function.
            end = _quota is null ? ProcessEnd.Killed() : ProcessEnd.Trapped(_quota);
        }

        watch.End(end);

        // Wait until even a slow reader has received all output. Meanwhile, the program still counts towards the limits on running
        // programs, and a kill ends the wait.
        var delivered = _spec.Streams.EndAsync();
        delivered.WaitAsync(_store.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        Dispose();
        ended(this);
        _ = FinishAsync(end, delivered);
    }

    private ProcessEnd Run()
    {
        try
        {
            using var thread = Thread = Shares.Enter(Group.Budget.Account);
            thread?.Store = _store;
            using var leases = new ExecutorLeases();
            using var vat = _spec.HasSocket
                ? new GuestVat(
                    new BootContextServer(this, _spec.Session, _spec.NewExecutor(Pid), _spec.HasExecutor, leases),
                    PeerMemory.NewPeer(Group.Budget.Account),
                    OnCallError
                )
                : null;
            using var wasi = new WasiProcess(
                new WasiOptions
                {
                    Arguments = _spec.Arguments,
                    Environment = _spec.Environment,
                    Input = _spec.Streams.Input,
                    Output = _spec.Streams.Output,
                    Error = _spec.Streams.Error,
                    Socket = vat?.Socket,
                    Preopens = Folders,
                }
            );
            thread?.Confine(Shares.Of(thread.Account));
            return _spec.Entry.Run(_spec.Module.Instantiate(_store, wasi.Define(new Imports())));
        }
        catch (Exception failure)
        {
            return ProcessEnd.Of(failure);
        }
    }

    private async Task FinishAsync(ProcessEnd end, Task delivered)
    {
        await delivered.WaitAsync(s_endTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _spec.Dispose();
        _end.SetResult(end);
    }
}
