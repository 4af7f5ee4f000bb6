using System.Runtime.InteropServices;
using System.Text;

namespace Wetware.Wasmtime.Interop;

/// <summary>A vector of the C interface, of bytes or of pointers.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly unsafe struct Vector
{
    public readonly nint Count;
    public readonly nint Data;

    public ReadOnlySpan<byte> Bytes => new((void*)Data, checked((int)Count));

    public ReadOnlySpan<nint> Items => new((void*)Data, checked((int)Count));

    public string Text => Encoding.UTF8.GetString(Bytes);
}
