using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>A tagged union: an export of an instance, or a value of a component.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly struct Tagged
{
    public readonly byte Kind;
    public readonly StoreItem Item;
}
