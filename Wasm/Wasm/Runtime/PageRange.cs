using System.Runtime.ConstrainedExecution;
using System.Runtime.InteropServices;
using Wetware.Core.Threading;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// The range of virtual addresses behind a linear memory. It is reserved as a whole without access, and made accessible from its start as
/// the memory grows. Accessible bytes are initially zero.
/// </summary>
internal sealed unsafe partial class PageRange : CriticalFinalizerObject, IDisposable
{
    private const int ProtNone = 0;
    private const int ProtReadWrite = 3;
    private const int MapPrivate = 2;
    private const int MapFixed = 0x10;
    private const int MapAnonymousLinux = 0x20;
    private const int MapAnonymousMac = 0x1000;
    private const int MapNoReserveLinux = 0x4000;
    private const int MapNoReserveMac = 0x40;
    private const int MemCommit = 0x1000;
    private const int MemReserve = 0x2000;
    private const int MemRelease = 0x8000;
    private const int PageReadWrite = 4;

    private readonly nuint _reserved;
    private byte* _base;
    private nuint _committed;
    private int _mappings = MappingBudget.PerMemory;

    public PageRange(nuint reserved)
    {
        _reserved = reserved;
        if (reserved == 0)
        {
            return;
        }

        var flags = OperatingSystem.IsMacOS()
            ? MapPrivate | MapAnonymousMac | MapNoReserveMac
            : MapPrivate | MapAnonymousLinux | MapNoReserveLinux;
        MappingBudget.Process.Take(MappingBudget.PerMemory);
        var mapped = OperatingSystem.IsWindows()
            ? VirtualAlloc(0, reserved, MemReserve, PageReadWrite)
            : Map(0, reserved, ProtNone, flags, -1, 0);
        if (mapped is 0 or -1)
        {
            MappingBudget.Process.Add(-MappingBudget.PerMemory);
            throw new LinkException("the machine has no address range left for a guest's memory");
        }

        _base = (byte*)mapped;
    }

    ~PageRange() => Guard.Unowned.Run(static range => range.Release(), this);

    /// <summary>The first byte; null if nothing is reserved.</summary>
    public byte* Base => _base;

    public void Commit(nuint bytes)
    {
        if (!TryCommit(bytes))
        {
            throw new LinkException("the machine has no memory left for a guest");
        }
    }

    /// <summary>Makes the first <paramref name="bytes"/> usable. Returns false if the system does not allow it.</summary>
    public bool TryCommit(nuint bytes)
    {
        Core.Invariant.Check(bytes <= _reserved);
        if (bytes > _committed && !TryAllow((nint)_base + (nint)_committed, bytes - _committed))
        {
            return false;
        }

        _committed = Math.Max(bytes, _committed);
        Core.Invariant.Check(_committed <= _reserved && (_base != null || _committed == 0));
        return true;
    }

    /// <summary>
    /// Maps a module's initial data (its image) copy-on-write at the start of the range. Pages are copied at the first write.
    /// </summary>
    public void Place(MemoryImage image)
    {
        Core.Invariant.Check(image.Bytes <= _committed);
        MappingBudget.Process.Take(MappingBudget.PerImage);
        _mappings += MappingBudget.PerImage;
        var mapped = Map((nint)_base, image.Bytes, ProtReadWrite, MapPrivate | MapFixed, image.File, 0);
        GC.KeepAlive(image);
        if (mapped == -1)
        {
            throw new LinkException("the machine has no memory left for a guest");
        }
    }

    public void Dispose()
    {
        Release();
        GC.SuppressFinalize(this);
    }

    private static bool TryAllow(nint address, nuint bytes) =>
        OperatingSystem.IsWindows()
            ? VirtualAlloc(address, bytes, MemCommit, PageReadWrite) != 0
            : Protect(address, bytes, ProtReadWrite) == 0;

    private void Release()
    {
        if (_base == null)
        {
            return;
        }

        // Releasing a range that this object has reserved cannot fail.
        _ = OperatingSystem.IsWindows() ? VirtualFree((nint)_base, 0, MemRelease) : Unmap((nint)_base, _reserved);
        MappingBudget.Process.Add(-_mappings);
        _base = null;
    }

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial nint VirtualAlloc(nint address, nuint length, int kind, int protection);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int VirtualFree(nint address, nuint length, int kind);

    [LibraryImport("libc", EntryPoint = "mmap")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Map(nint address, nuint length, int protection, int flags, int file, nint offset);

    [LibraryImport("libc", EntryPoint = "mprotect")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Protect(nint address, nuint length, int protection);

    [LibraryImport("libc", EntryPoint = "munmap")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Unmap(nint address, nuint length);
}
