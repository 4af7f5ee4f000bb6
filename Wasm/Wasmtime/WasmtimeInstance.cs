using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Text;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Wasm;
using Wetware.Wasm.Platform;
using Wetware.Wasm.Runtime;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// An instance with a native Wasmtime store of its own. That store mirrors the limits, the instruction budget (fuel) and the stop signal of
/// the instance's <see cref="Store"/>.
/// </summary>
internal sealed unsafe class WasmtimeInstance : IInstance, IDisposable
{
    private static readonly GuardedCancellation<Interrupter> s_stop = new(Guard.Unowned, static interrupter => _ = interrupter.StopAsync());

    // The instance whose code this thread entered last, which is the one that calls the host.
    [ThreadStatic]
    private static WasmtimeInstance? s_running;

    private readonly EngineSettings _settings;
    private readonly Signatures _signatures;
    private readonly List<HostFunction> _imports;
    private readonly Dictionary<string, Export> _exports = [with(StringComparer.Ordinal)];
    private readonly Interrupter _interrupter;
    private readonly Owned _native;
    private readonly nint _context;
    private StoreItem _instance;
    private Tagged _memory;
    private byte* _base;

    // The cached size of the memory. Negative after guest code has run, because the memory may have grown or moved.
    private long _length = -1;

    // An exception from a host function cannot unwind native frames. It is kept here while a trap unwinds the guest.
    private Exception? _thrown;

    public WasmtimeInstance(Store store, EngineSettings settings, Outline outline, Signatures signatures, List<HostFunction> imports)
    {
        (Store, _settings, _signatures, _imports) = (store, settings, signatures, imports);
        var (engine, memories) = (settings.Engine, Math.Max(outline.Memories + (outline.HasHeap ? 1 : 0), 1));
        var mappings = outline.Mappings(settings.UsesImages);
        MappingBudget.Process.Take(mappings);
        _native = Own(StoreApi.New(engine, 0, 0), mappings);
        _context = StoreApi.Context(_native.Pointer);
        var bytes = (long)store.Options.MemoryPagesMax * Memory.PageBytes;
        StoreApi.Limit(_native.Pointer, bytes / memories, store.Options.TableElementsMax / Math.Max(outline.Tables, 1), -1, -1, -1);
        StoreApi.OnEpoch(_native.Pointer, &OnEpoch, 0, 0);
        StoreApi.SetDeadline(_context, 1);
        _interrupter = new Interrupter(engine);
        store.Preempting += _interrupter.Preempt;
        s_stop.Register(_interrupter, store.Stopping);
    }

    public Store Store { get; }

    /// <summary>Maps an instruction's offset to its offset in the module as the user gave it.</summary>
    public required Lazy<Func<int, int>> Origins { get; init; }

    public long MemoryBytes => _length >= 0 ? _length : FindMemory();

    [UnmanagedCallersOnly]
    public static nint OnImport(nint import, nint caller, nint slots, nint _)
    {
        var self = s_running!;
        try
        {
            if (self._instance.Head == 0 && self._signatures.Memory is { } name)
            {
                // A start function calls the host before instantiation has returned the instance, so get the memory from the caller.
                StoreApi.CallerExport(caller, name, Encoding.UTF8.GetByteCount(name), out self._memory);
            }

            self.FromGuest();
            self.ThrowIfSpent();
            if (self.Store.StopReason is not null)
            {
                throw self.Store.StoppedTrap();
            }

            self._imports[(int)import].Call(self, slots);
            self.ToGuest();
            return 0;
        }
        catch (Exception thrown)
        {
            self.ToGuest();
            self._thrown = thrown;
            return FaultApi.NewTrap("host", "host".Length);
        }
    }

    public void Start(nint prepared)
    {
        nint trap = 0;
        var outer = Enter();
        var error = StoreApi.Instantiate(prepared, _context, out _instance, ref trap);
        if (Leave(outer, error, trap) is { } refusal)
        {
            throw new LinkException(refusal);
        }

        if (_signatures.Memory is { } name)
        {
            _memory = Find(name);
        }
    }

    public bool TrySpan(uint address, uint count, out Span<byte> span)
    {
        var inside = (long)address + count <= MemoryBytes && count <= int.MaxValue;
        span = inside ? new Span<byte>(_base + address, (int)count) : default;
        return inside;
    }

    public Value[] Call(string name, params Value[] arguments)
    {
        ObjectDisposedException.ThrowIf(_native.IsClosed, Store);
        if (!_exports.TryGetValue(name, out var export))
        {
            _exports[name] = export = _signatures.Functions.TryGetValue(name, out var type)
                ? new Export(type, Find(name).Item)
                : throw new ArgumentException($"no function {name} over numbers is exported", nameof(name));
        }

        Invoker.Check(export.Type, arguments);
        var results = new Value[export.Type.Results.Length];
        var count = Math.Max(arguments.Length, results.Length);
        var slots = stackalloc Vector128<byte>[count + 1];
        for (var i = 0; i < arguments.Length; i++)
        {
            slots[i] = arguments[i].AsV128();
        }

        nint trap = 0;
        var outer = Enter();
        var error = StoreApi.Call(_context, export.Function, slots, count, ref trap);
        if (Leave(outer, error, trap) is { } failure)
        {
            throw new TrapException(TrapKind.Other, -1, name, 0, what: failure);
        }

        ThrowIfSpent();
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = Read(export.Type.Results[i], slots[i]);
        }

        return results;
    }

    public void Dispose()
    {
        Invariant.Check(s_running != this);
        _length = 0;
        _native.Dispose();
    }

    private static Owned Own(nint store, int mappings) => new(store, unused =>
        {
            StoreApi.Delete(unused);
            MappingBudget.Process.Add(-mappings);
        });

    private static Value Read(ValType type, Vector128<byte> slot) =>
        type switch
        {
            ValType.I32 => Value.From(slot.AsInt32()[0]),
            ValType.I64 => Value.From(slot.AsInt64()[0]),
            ValType.F32 => Value.FromF32Bits(slot.AsUInt32()[0]),
            ValType.F64 => Value.FromF64Bits(slot.AsUInt64()[0]),
            _ => Value.From(slot),
        };

    [UnmanagedCallersOnly]
    private static nint OnEpoch(nint context, nint data, ulong* epochs, byte* yields)
    {
        *epochs = 1;
        *yields = 0;
        return s_running!.Store.Yield() ? 0 : FaultApi.NewError("stopped");
    }

    private Tagged Find(string name)
    {
        var isFound = StoreApi.Export(_context, _instance, name, Encoding.UTF8.GetByteCount(name), out var item);
        Invariant.Check(isFound);
        return item;
    }

    private long FindMemory()
    {
        if (_memory.Item.Head == 0)
        {
            return 0;
        }

        _base = StoreApi.MemoryBase(_context, _memory.Item);
        return _length = StoreApi.MemoryBytes(_context, _memory.Item);
    }

    private WasmtimeInstance? Enter()
    {
        var outer = s_running;
        if (outer != this && GuestThread.Room() < _settings.StackBytes)
        {
            throw new InvalidOperationException($"this thread has too little stack for the instance; use a {nameof(GuestThread)}");
        }

        Store.Enter();
        _interrupter.Enter();
        if (Store.StopReason is not null)
        {
            _interrupter.Leave();
            Store.Leave();
            throw Store.StoppedTrap();
        }

        s_running = this;
        ToGuest();
        return outer;
    }

    /// <summary>
    /// Called when a native call returns. Throws the trap or host exception that ended the guest, if any. For any other error, returns its
    /// message.
    /// </summary>
    private string? Leave(WasmtimeInstance? outer, nint error, nint trap)
    {
        Invariant.Check(s_running == this);
        FromGuest();
        s_running = outer;
        _interrupter.Leave();
        Store.Leave();
        var (message, trapped) = (
            Faults.Message(error),
            trap == 0 ? null : Faults.Trap(trap, _thrown is null ? Origins.Value : static _ => 0)
        );
        if ((_thrown ?? trapped) is { } thrown)
        {
            _thrown = null;
            ExceptionDispatchInfo.Throw(thrown);
        }

        return message is not null && Store.StopReason is not null ? throw Store.StoppedTrap() : message;
    }

    /// <summary>Traps if the fuel is used up. Wasmtime itself checks the fuel only at function entries and loops.</summary>
    private void ThrowIfSpent()
    {
        if (_settings.Fuel && Store.Fuel.Left == 0)
        {
            throw new TrapException(TrapKind.FuelExhausted, -1, "the program", 0);
        }
    }

    private void ToGuest() => Invariant.Check(!_settings.Fuel || StoreApi.SetFuel(_context, Store.Fuel.Left) == 0);

    private void FromGuest()
    {
        _length = -1;
        Invariant.Check(!_settings.Fuel || StoreApi.GetFuel(_context, out Store.Fuel.Left) == 0);
    }

    private sealed record Export(FunctionType Type, StoreItem Function);
}
