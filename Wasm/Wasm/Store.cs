using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Core.Threading;
using Wetware.Wasm.Platform;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>
/// A group of instances that can be linked, with common limits. A guest is the WebAssembly code that runs in them. One thread at a time can
/// run guests of a store. Any thread can call <see cref="Interrupt"/>.
/// </summary>
internal sealed unsafe class Store : IDisposable, IPreemptible
{
    private const int ResultSlots = 16;

    // The guest's stack limit is computed from the stack position at which the host calls in. It is reused for later calls on that thread
    // that start at most this many bytes deeper.
    private const int DriftBytes = 2 << 10;

    private readonly Lock _lock = new();
    private readonly List<InstanceContext> _contexts = [];
    private readonly List<HostContext> _hosts = [];
    private readonly List<IDisposable> _owned = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly ITimer? _timer;
    private byte[] _results = GC.AllocateArray<byte>(ResultSlots * Global.SlotBytes, pinned: true);
    private object?[] _referenceResults = new object?[ResultSlots];
    private StackShare? _share;

    // The reason why a stopped guest's frames are returning. It is thrown to the guest's caller afterwards.
    private Exception? _halt;

    // Stack addresses. Below _limit, a guest needs a larger share of the stack budget. Below _floor, it traps. Invariant: _floor <= _limit.
    private nuint _floor;
    private nuint _limit;
    private nuint _limitTop;
    private int _interrupt;
    private volatile bool _isPreempted;
    private int _thread;
    private int _depth;

    /// <summary>Makes an empty store.</summary>
    public Store(StoreOptions? options = null)
    {
        Options = options ?? StoreOptions.Default;
        Options.Validate();
        Fuel = Options.Fuel is { } fuel ? new Fuel { Left = fuel } : new Fuel { Left = long.MaxValue };
        if (Options.WallTimeMax is { } wall)
        {
            _timer = Guard.Unowned.CreateTimer(Options.Clock, () => Stop(TrapKind.TimeExhausted));
            _timer.Change(wall, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>The limits of the store.</summary>
    public StoreOptions Options { get; }

    /// <summary>Cancelled when the store's guests must stop. Host functions that wait must observe it.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>The number of instructions that the store's guests may still execute; null if there is no limit.</summary>
    public long? FuelLeft => Options.Fuel is null ? null : Fuel.Left;

    /// <summary>The number of instances in the store.</summary>
    public int Instances { get; private set; }

    /// <summary>
    /// The id of the child process that is currently running a WebAssembly component of this store; 0 for none. Any thread can read it.
    /// </summary>
    public int ChildProcessId { get; internal set; }

    /// <summary>
    /// Called when the store loses its time slice. An engine other than the managed (IL) one sets it, to make its guests call
    /// <see cref="Yield"/>.
    /// </summary>
    internal Action? Preempting { get; set; }

    internal Fuel Fuel { get; }

    internal bool IsHalted => _halt is not null;

    /// <summary>Why the guests must stop; null if they may run.</summary>
    internal TrapKind? StopReason => Volatile.Read(ref _interrupt) is var reason and not 0 ? (TrapKind)(reason - 1) : null;

    /// <summary>
    /// Stops the store's guests permanently. A running guest traps at its next call or loop iteration, and later calls trap at once. Can be
    /// called from any thread.
    /// </summary>
    public void Interrupt() => Stop(TrapKind.Interrupted);

    /// <summary>Releases the memories. No guest of the store may be running.</summary>
    public void Dispose()
    {
        if (Volatile.Read(ref _depth) != 0)
        {
            throw new InvalidOperationException("a guest of the store is running; interrupt it and wait for it first");
        }

        Stop(TrapKind.Interrupted);
        _timer?.Dispose();
        foreach (var owned in _owned)
        {
            owned.Dispose();
        }

        Invariant.Check(_interrupt != 0);
        _owned.Clear();
        _stopping.Dispose();
    }

    internal void Add(InstanceContext context, int results)
    {
        CountInstance();
        lock (_lock)
        {
            _contexts.Add(context);
            if (results > _referenceResults.Length)
            {
                // Replacing the result buffers is safe: they hold no results during an instantiation, because the start function has not
                // run yet.
                _results = GC.AllocateArray<byte>(results * Global.SlotBytes, pinned: true);
                _referenceResults = new object?[results];
                _contexts.ForEach(Share);
                _hosts.ForEach(Share);
            }

            Invariant.Check(results <= _referenceResults.Length && results * Global.SlotBytes <= _results.Length);
            Share(context);
            context.Fuel = Fuel;
            Signal(context);
        }
    }

    /// <summary>Subtracts the cost of a host function's work from the fuel (the instruction budget), before the work is done.</summary>
    /// <exception cref="TrapException">The fuel is not enough.</exception>
    internal void Burn(long cost)
    {
        if (Options.Fuel is not null && (Fuel.Left -= cost) < 0)
        {
            Fuel.Left = 0;
            throw new TrapException(TrapKind.FuelExhausted, -1, "the program", 0);
        }
    }

    internal void Own(IDisposable part) => _owned.Add(part);

    /// <summary>Counts a new instance of any engine.</summary>
    internal void CountInstance()
    {
        if (Instances >= Options.InstancesMax)
        {
            throw new LinkException(LimitText.Named(nameof(StoreOptions.InstancesMax), Options.InstancesMax));
        }

        // Reserve no memory mappings, but throw if the process's budget of them is used up: even an instance without a memory can occupy a
        // thread.
        MappingBudget.Process.Take(0);
        Instances++;
    }

    /// <summary>
    /// Called before guest code runs, on the thread that will run it. The outermost call sets the stack limit and waits for a time slice.
    /// </summary>
    internal void Enter()
    {
        byte here;
        var top = (nuint)(&here);
        var thread = Environment.CurrentManagedThreadId;
        if (_depth == 0)
        {
            if (thread != _thread || top > _limitTop || _limitTop - top > DriftBytes)
            {
                Move(thread, top);
            }

            Options.Turns?.Enter(this, isBusy: false);
        }
        else if (_thread != thread)
        {
            throw new InvalidOperationException("another thread is running a guest of this store");
        }

        _depth++;
    }

    void IPreemptible.SetPreempted(bool isPreempted)
    {
        if (_isPreempted != isPreempted)
        {
            lock (_lock)
            {
                _isPreempted = isPreempted;
                _contexts.ForEach(Signal);
                (isPreempted ? Preempting : null)?.Invoke();
            }
        }
    }

    /// <summary>Waits for the next time slice if the guest was preempted. Returns false if the guest is stopped.</summary>
    internal bool Yield()
    {
        if (_isPreempted)
        {
            Options.Turns!.Enter(this, isBusy: true);
        }

        return StopReason is null;
    }

    /// <summary>
    /// Lets the running guest use its stack down to an address. Returns false if that exceeds the stack size that the store may use.
    /// </summary>
    internal bool TryGrowStack(nuint address)
    {
        if (address >= _floor)
        {
            FitStack(address);
        }

        return address >= _floor;
    }

    /// <summary>
    /// Gives the unused part of the guest's share back to the stack budget that it has in common with other stores. Call it before a host
    /// function that may wait.
    /// </summary>
    internal void ShrinkStack()
    {
        byte here;
        if (_share is { Bytes: > 0 } && (nuint)(&here) > _limit + StackShare.StepBytes)
        {
            FitStack((nuint)(&here));
        }
    }

    internal void Leave()
    {
        if (--_depth > 0)
        {
            return;
        }

        Options.Turns?.Leave(this);
        if (_share is { Bytes: > 0 })
        {
            FitStack(_limitTop);
        }
    }

    /// <summary>
    /// Records why a stopped guest returns. Taking the lock ensures that the stop has been signaled to all instances, so every calling
    /// frame sees it.
    /// </summary>
    internal void Halt(Exception reason)
    {
        lock (_lock)
        {
            Invariant.Check(_interrupt != 0);
            _halt ??= reason;
        }
    }

    /// <summary>
    /// Called after a guest of the managed engine has returned. Throws if it returned because it was stopped, since its results are then
    /// meaningless.
    /// </summary>
    internal void ThrowIfHalted()
    {
        if (_halt is { } reason)
        {
            _halt = null;
            ExceptionDispatchInfo.Throw(reason);
        }
    }

    /// <summary>
    /// The trap for a stopped guest. The default arguments describe a guest that was stopped while it waited in a host function.
    /// </summary>
    internal TrapException StoppedTrap(int function = -1, string name = "the program", int offset = 0)
    {
        Invariant.Check(_interrupt != 0);
        var what = StopReason == TrapKind.CallStackExhausted ? "the deepest of too many call stacks on the managed engine" : null;
        return new TrapException(StopReason!.Value, function, name, offset, what: what);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Move(int thread, nuint top)
    {
        Invariant.Check(_depth == 0);
        (_thread, _limitTop, _floor) = (thread, top, GuestThread.Limit(Options.StackBytes));
        SetLimit(0);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void FitStack(nuint address)
    {
        _share ??= new StackShare(Options.Stacks ?? GuestStacks.Common, Options.StackBytes, () => Stop(TrapKind.CallStackExhausted));
        _share.Fit((long)_limitTop - (long)address);
        SetLimit(_share.Bytes);
    }

    private void SetLimit(long sharedBytes)
    {
        lock (_lock)
        {
            _limit = Math.Max(_floor, _limitTop - StackShare.FreeBytes - (nuint)sharedBytes);
            foreach (var context in _contexts)
            {
                Signal(context);
            }
        }
    }

    internal void AddHost(HostContext host)
    {
        lock (_lock)
        {
            _hosts.Add(host);
            Share(host);
        }
    }

    private void Share(InstanceContext context)
    {
        context.Store = this;
        context.Results = (byte*)Unsafe.AsPointer(ref _results[0]);
        context.ReferenceResults = _referenceResults;
    }

    /// <summary>Publishes the stop, the preemption and the stack limit in the fields of a context that emitted code checks.</summary>
    private void Signal(InstanceContext context)
    {
        var mustYield = _interrupt != 0 || _isPreempted;
        Volatile.Write(ref context.Interrupt, _interrupt);
        Volatile.Write(ref context.MustYield, mustYield);
        Volatile.Write(ref context.StackLimit, mustYield ? nuint.MaxValue : _limit);
    }

    private void Stop(TrapKind reason)
    {
        lock (_lock)
        {
            if (_interrupt != 0)
            {
                return;
            }

            Invariant.Check(reason is TrapKind.Interrupted or TrapKind.TimeExhausted or TrapKind.CallStackExhausted);
            _interrupt = (int)reason + 1;
            _contexts.ForEach(Signal);
        }

        _stopping.Cancel();
    }
}
