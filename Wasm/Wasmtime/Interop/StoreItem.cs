using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>Room for a function, memory, instance or value. The largest takes 24 bytes, and only the library interprets them.</summary>
[StructLayout(LayoutKind.Sequential, Size = 32)]
internal readonly struct StoreItem
{
    /// <summary>The first word. For an object of a store, it identifies the store and is not zero.</summary>
    public readonly ulong Head;
}
