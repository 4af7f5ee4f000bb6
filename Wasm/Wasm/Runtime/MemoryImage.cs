using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// The initial content of a module's memory, from its data segments. It is in an unnamed file that every instance maps copy-on-write: a
/// page is copied at an instance's first write to it. Created once per module. Only Linux has such files; on other systems, the segments
/// are copied.
/// </summary>
internal sealed partial class MemoryImage
{
    // The minimum size in bytes of the data for which an image is created. Copying even one page makes the system allocate it, which costs
    // as much as mapping the image.
    private const long DataBytesMin = 4 << 10;

    private const uint CloseOnExec = 1;

    private readonly SafeFileHandle _file;

    private MemoryImage(SafeFileHandle file, nuint bytes)
    {
        _file = file;
        Bytes = bytes;
    }

    /// <summary>The size of the image in bytes, from the start of the memory, in whole pages of the operating system.</summary>
    public nuint Bytes { get; }

    /// <summary>The descriptor. It is open as long as the image is reachable.</summary>
    public int File => (int)_file.DangerousGetHandle();

    /// <summary>
    /// Creates the image of a module. Null if the data is small, if the memory or an address is known only at instantiation, or if the
    /// system has no such files.
    /// </summary>
    public static MemoryImage? Of(ModuleDefinition module)
    {
        if (!OperatingSystem.IsLinux() || module.Memories.Count != 1 || module.ImportedMemories > 0 || End(module) is not { } end)
        {
            return null;
        }

        var page = (ulong)Environment.SystemPageSize;
        var bytes = (nuint)((end + page - 1) / page * page);
        var file = Create("wasm", CloseOnExec);
        if (file < 0)
        {
            return null;
        }

        Core.Invariant.Check(bytes >= end && bytes <= (ulong)module.Memories[0].Minimum * Memory.PageBytes);
        var handle = new SafeFileHandle(file, ownsHandle: true);
        try
        {
            RandomAccess.SetLength(handle, (long)bytes);
            foreach (var segment in module.Data.Where(static segment => segment.Mode == SegmentMode.Active))
            {
                RandomAccess.Write(handle, segment.Bytes.Span, (uint)segment.Start.Bits);
            }

            return new MemoryImage(handle, bytes);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            handle.Dispose();
            return null;
        }
    }

    /// <summary>
    /// The end address of the last data segment; null if a segment's address is not a constant, if a segment exceeds the memory's initial
    /// size, or if an image is not worthwhile.
    /// </summary>
    private static ulong? End(ModuleDefinition module)
    {
        var (end, sum) = (0UL, 0L);
        foreach (var segment in module.Data)
        {
            if (segment.Mode != SegmentMode.Active)
            {
                continue;
            }

            if (segment.Start.Opcode != Op.I32Const)
            {
                return null;
            }

            sum += segment.Bytes.Length;
            end = Math.Max(end, (uint)segment.Start.Bits + (ulong)segment.Bytes.Length);
        }

        return sum >= DataBytesMin && end <= (ulong)module.Memories[0].Minimum * Memory.PageBytes ? end : null;
    }

    [LibraryImport("libc", EntryPoint = "memfd_create", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(string name, uint flags);
}
