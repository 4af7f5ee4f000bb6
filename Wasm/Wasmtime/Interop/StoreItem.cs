using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>An opaque buffer for a native Wasmtime function, memory, instance or value. The largest of these takes 24 bytes.</summary>
[StructLayout(LayoutKind.Sequential, Size = 32)]
internal readonly struct StoreItem
{
    /// <summary>The first word. For an object of a store, it identifies the store and is not zero.</summary>
    public readonly ulong Head;
}
