using System.Runtime.InteropServices;

namespace Wetware.Queue.Storage;

/// <summary>Memory outside the managed heap. It is freed by its disposal, or else by its finalizer.</summary>
internal sealed unsafe class NativePage : SafeHandle
{
    public const int Bytes = 64 << 10;

    public NativePage()
        : base(invalidHandleValue: 0, ownsHandle: true) => SetHandle((nint)NativeMemory.Alloc(Bytes));

    public override bool IsInvalid => handle == 0;

    /// <summary>The memory, which is valid while the page is reachable and not disposed of.</summary>
    public Span<byte> Span
    {
        get
        {
            ObjectDisposedException.ThrowIf(IsClosed, this);
            return new((void*)handle, Bytes);
        }
    }

    protected override bool ReleaseHandle()
    {
        NativeMemory.Free((void*)handle);
        return true;
    }
}
