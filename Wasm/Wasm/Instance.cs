using System.Runtime.Intrinsics;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>An instance of a module in a store. It has its own memory, tables and globals, and shares the module's code.</summary>
internal sealed class Instance : IInstance
{
    private readonly InstanceContext _context;
    private readonly FuncRef?[] _functions;
    private bool[]? _dataDropped;
    private bool _isActiveDataDropped;
    private readonly object?[]?[] _elements;
    private readonly Dictionary<string, object> _exports;

    internal Instance(Store store, CompiledModule module, InstanceContext context, Global[] globals)
    {
        Core.Invariant.Check(globals.Length == module.Definition.Globals.Count);
        Store = store;
        Module = module;
        _context = context;
        Globals = globals;
        _functions = new FuncRef?[module.Definition.Functions.Count];
        _elements = new object?[]?[module.Definition.Elements.Count];
        _exports = [with(StringComparer.Ordinal)];
    }

    /// <summary>The store that contains it.</summary>
    public Store Store { get; }

    /// <summary>The instantiated module.</summary>
    public CompiledModule Module { get; }

    /// <summary>Its export "memory", or else its first memory; null if it has none.</summary>
    public Memory? Memory => _context.Memories.Length > 0 ? _context.Memories[Module.Definition.HostMemory] : null;

    /// <inheritdoc/>
    public long MemoryBytes => Memory?.Length ?? 0;

    internal Global[] Globals { get; }

    internal InstanceContext Context => _context;

    /// <summary>Creates an instance and runs the module's start function, if it has one.</summary>
    /// <exception cref="LinkException">An import is missing or of another type, or a limit of the store is reached.</exception>
    /// <exception cref="TrapException">
    /// A data or element segment does not fit into its memory or table, or the start function trapped. Writes to imported memories and
    /// tables are not undone.
    /// </exception>
    public static Instance Create(Store store, CompiledModule module, Imports imports)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(module);
        ArgumentNullException.ThrowIfNull(imports);
        return Instantiation.Run(store, module, imports);
    }

    /// <summary>
    /// Returns an export by name: a <see cref="FuncRef"/>, <see cref="Table"/>, <see cref="Wasm.Memory"/> or <see cref="Global"/>; null if
    /// there is none.
    /// </summary>
    public object? Export(string name)
    {
        if (_exports.TryGetValue(name, out var known))
        {
            return known;
        }

        foreach (var export in Module.Definition.Exports)
        {
            if (export.Name == name)
            {
                object item = export.Kind switch
                {
                    ExternKind.Function => Function((int)export.Index),
                    ExternKind.Table => _context.Tables[export.Index],
                    ExternKind.Memory => _context.Memories[export.Index],
                    ExternKind.Tag => _context.Tags[export.Index],
                    _ => Globals[export.Index],
                };
                _exports[name] = item;
                return item;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns an exported function as a typed delegate; see <see cref="Imports"/> for the types. Null if there is no such export.
    /// </summary>
    /// <exception cref="ArgumentException">The delegate's type does not match the function's.</exception>
    public T? Function<T>(string name)
        where T : Delegate => Export(name) is FuncRef function ? ExportStub.Bind<T>(Store, function) : null;

    /// <summary>Calls an exported function whose type is not known at compile time.</summary>
    /// <exception cref="ArgumentException">There is no such function, or it takes other arguments.</exception>
    /// <exception cref="TrapException">The guest trapped.</exception>
    public Value[] Call(string name, params Value[] arguments) =>
        Call(Export(name) as FuncRef ?? throw new ArgumentException($"no function {name} is exported", nameof(name)), arguments);

    /// <summary>Calls a function of this instance's store.</summary>
    public Value[] Call(FuncRef function, params Value[] arguments)
    {
        ArgumentNullException.ThrowIfNull(function);
        ArgumentNullException.ThrowIfNull(arguments);
        return Invoker.Call(Store, function, arguments);
    }

    /// <inheritdoc/>
    public bool TrySpan(uint address, uint count, out Span<byte> span)
    {
        span = default;
        return Memory is { } memory && memory.TrySpan(address, count, out span);
    }

    internal FuncRef Function(int index)
    {
        var module = Module.Definition;
        if (index < module.ImportedFunctions)
        {
            return _context.Imports[index];
        }

        return _functions[index] ??= new FuncRef(Module.Code.EntryPoint(index), _context, module.TypeOf((uint)index));
    }

    internal ReadOnlyMemory<byte> DataSegment(int index)
    {
        var segment = Module.Definition.Data[index];
        var isDropped = (_isActiveDataDropped && segment.Mode == SegmentMode.Active) || _dataDropped?[index] == true;
        return isDropped ? default : segment.Bytes;
    }

    internal void DropData(int index) => (_dataDropped ??= new bool[Module.Definition.Data.Count])[index] = true;

    /// <summary>
    /// Marks all active data segments as dropped, as the specification requires once instantiation has put them into the memory.
    /// </summary>
    internal void DropActiveData() => _isActiveDataDropped = true;

    internal object?[] ElementSegment(int index)
    {
        if (_elements[index] is not { } values)
        {
            var items = Module.Definition.Elements[index].Items;
            _elements[index] = values = new object?[items.Length];
            Evaluate(items, values);
        }

        return values;
    }

    internal void DropElements(int index) => _elements[index] = [];

    /// <summary>
    /// The value of a constant expression. Invariant: the expression was validated, so everything that it refers to exists and has the
    /// right type.
    /// </summary>
    internal Value Evaluate(in ConstantExpression expression) =>
        expression.Opcode switch
        {
            Op.I32Const => Value.From((int)expression.Bits),
            Op.I64Const => Value.From((long)expression.Bits),
            Op.F32Const => Value.FromF32Bits((uint)expression.Bits),
            Op.F64Const => Value.FromF64Bits(expression.Bits),
            Op.V128Const => Value.From(Vector128.Create(expression.Bits, expression.HighBits).AsByte()),
            Op.RefNull => Value.FromReference(null, expression.Type),
            -1 => Calculate(expression.Steps!),
            Op.RefFunc => Value.From(Function((int)expression.Index)),
            _ => Globals[expression.Index].Value,
        };

    /// <summary>Puts the values of element expressions into a table.</summary>
    internal void Evaluate(ConstantExpression[] items, Span<object?> values)
    {
        Core.Invariant.Check(items.Length == values.Length);
        for (var i = 0; i < items.Length; i++)
        {
            values[i] = items[i].Opcode == Op.RefFunc ? Function((int)items[i].Index) : Evaluate(items[i]).AsExtern();
        }
    }

    private Value Calculate(List<ConstantExpression> steps)
    {
        var stack = new Stack<long>();
        foreach (var step in steps)
        {
            stack.Push(
                step.Opcode switch
                {
                    Op.I32Add or Op.I64Add => stack.Pop() + stack.Pop(),
                    Op.I32Sub or Op.I64Sub => -stack.Pop() + stack.Pop(),
                    Op.I32Mul or Op.I64Mul => stack.Pop() * stack.Pop(),
                    _ => Evaluate(step).AsI64(),
                }
            );
        }

        Core.Invariant.Check(stack.Count == 1 && steps[^1].IsArithmetic);
        return steps[^1].Opcode < Op.I64Add ? Value.From((int)stack.Pop()) : Value.From(stack.Pop());
    }
}
