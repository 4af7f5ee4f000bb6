using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>An object of the library. It is deleted when this is disposed or collected, so its user must keep this alive.</summary>
internal sealed class Owned : SafeHandle
{
    private readonly Action<nint> _delete;

    public Owned(nint pointer, Action<nint> delete)
        : base(0, ownsHandle: true) => (handle, _delete) = (pointer, delete);

    public override bool IsInvalid => handle == 0;

    public nint Pointer => handle;

    protected override bool ReleaseHandle()
    {
        _delete(handle);
        return true;
    }
}
