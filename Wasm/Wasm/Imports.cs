using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>
/// The functions and objects that a host offers to modules, by module and name. Functions are typed delegates. int, long, float, double,
/// Vector128&lt;byte&gt;, <see cref="FuncRef"/> and object represent the value types. A ValueTuple represents several results. An optional
/// first parameter of type <see cref="IInstance"/>, or <see cref="Wasm.Instance"/> on the managed engine, receives the importing instance.
/// </summary>
internal sealed class Imports
{
    private readonly Dictionary<(string Module, string Name), object> _items = [];

    /// <summary>
    /// The WASI options. Only a WebAssembly component uses them, because it runs with Wasmtime's own WASI implementation.
    /// </summary>
    internal object? WasiOptions { get; set; }

    /// <summary>Offers a host function.</summary>
    public Imports Function(string module, string name, Delegate function)
    {
        ArgumentNullException.ThrowIfNull(function);

        // An invalid delegate type fails here, instead of when a guest imports it.
        _ = DelegateShape.Of(function.GetType());
        _items[(module, name)] = function;
        return this;
    }

    /// <summary>Offers a function of another instance of the same store.</summary>
    public Imports Function(string module, string name, FuncRef function) => Set(module, name, function);

    /// <summary>Offers a memory.</summary>
    public Imports Memory(string module, string name, Memory memory) => Set(module, name, memory);

    /// <summary>Offers a table.</summary>
    public Imports Table(string module, string name, Table table) => Set(module, name, table);

    /// <summary>Offers a global.</summary>
    public Imports Global(string module, string name, Global global) => Set(module, name, global);

    /// <summary>Offers all exports of an instance of the same store under a module name.</summary>
    public Imports Instance(string module, Instance instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        foreach (var (name, _) in instance.Module.Exports)
        {
            _items[(module, name)] = instance.Export(name)!;
        }

        return this;
    }

    internal object? Find(string module, string name) => _items.TryGetValue((module, name), out var item) ? item : null;

    private Imports Set(string module, string name, object item)
    {
        ArgumentNullException.ThrowIfNull(item);
        _items[(module, name)] = item;
        return this;
    }
}
