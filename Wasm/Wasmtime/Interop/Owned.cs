using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>
/// Owns an object of the native Wasmtime library. The object is deleted when this handle is disposed or collected, so keep the handle alive
/// while the object is in use.
/// </summary>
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
