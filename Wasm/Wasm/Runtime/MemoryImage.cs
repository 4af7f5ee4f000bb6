using System.Runtime.ConstrainedExecution;
using System.Runtime.InteropServices;
using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// The initial content of a module's memory, from its data segments. It is in an unnamed file that every instance maps as its own copy: a
/// page is copied at an instance's first write to it. Created once per module. Only Linux has such files; on other systems, the segments
/// are copied.
/// </summary>
internal sealed unsafe partial class MemoryImage : CriticalFinalizerObject
{
    // Copying a page makes the system allocate it, which costs as much as mapping the image once.
    private const long DataBytesMin = 4 << 10;

    private const uint CloseOnExec = 1;

    private readonly int _file;

    private MemoryImage(int file, nuint bytes)
    {
        _file = file;
        Bytes = bytes;
    }

    ~MemoryImage() => _ = Close(_file);

    /// <summary>The size of the image in bytes, from the start of the memory, in whole pages of the machine.</summary>
    public nuint Bytes { get; }

    public int File => _file;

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
        var image = new MemoryImage(file, bytes);
        return Truncate(file, (nint)bytes) == 0 && Write(file, module) ? image : null;
    }

    /// <summary>The end of the last segment; null if some may not fit, or if an image is not worthwhile.</summary>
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

    private static bool Write(int file, ModuleDefinition module)
    {
        foreach (var segment in module.Data)
        {
            if (segment.Mode != SegmentMode.Active)
            {
                continue;
            }

            var left = segment.Bytes.Span;
            var at = (nint)(uint)segment.Start.Bits;
            while (!left.IsEmpty)
            {
                nint written;
                fixed (byte* from = left)
                {
                    written = WriteAt(file, from, (nuint)left.Length, at);
                }

                if (written <= 0)
                {
                    return false;
                }

                left = left[(int)written..];
                at += written;
            }
        }

        return true;
    }

    [LibraryImport("libc", EntryPoint = "memfd_create", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(string name, uint flags);

    [LibraryImport("libc", EntryPoint = "ftruncate")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Truncate(int file, nint length);

    [LibraryImport("libc", EntryPoint = "pwrite")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint WriteAt(int file, byte* from, nuint count, nint offset);

    [LibraryImport("libc", EntryPoint = "close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Close(int file);
}
