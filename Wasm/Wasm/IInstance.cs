namespace Wetware.Wasm;

/// <summary>An instance of an <see cref="IModule"/>. One thread at a time can use it.</summary>
internal interface IInstance
{
    /// <summary>The store that contains it.</summary>
    Store Store { get; }

    /// <summary>The current size in bytes of the memory that the instance exports; 0 without a memory.</summary>
    long MemoryBytes { get; }

    /// <summary>
    /// Gets a span over a range of the instance's exported memory. The span is valid until the guest runs again or the store is disposed.
    /// </summary>
    /// <returns>False if the range is not completely inside the memory.</returns>
    bool TrySpan(uint address, uint count, out Span<byte> span);

    /// <summary>Calls an exported function. Exceptions of host functions pass through the guest to the caller.</summary>
    /// <exception cref="ArgumentException">There is no such function, or it takes other arguments.</exception>
    /// <exception cref="TrapException">The guest trapped.</exception>
    Value[] Call(string name, params Value[] arguments);
}
