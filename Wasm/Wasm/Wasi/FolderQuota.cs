using System.IO.Enumeration;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// The size limit of a folder that only one guest changes. Growth is charged at once. Freed space is not tracked: when a charge does not
/// fit, the folder is measured again. Only the guest's thread uses it.
/// </summary>
/// <param name="root">The folder.</param>
/// <param name="bytesMax">The limit in bytes.</param>
/// <param name="changed">Called with true when a charge is first refused, and with false when a charge fits again.</param>
internal sealed class FolderQuota(string root, long bytesMax, Action<bool> changed)
{
    /// <summary>The bytes that are charged for each file, folder and link in addition to its length: one disk block.</summary>
    private const long EntryBytes = 4096;

    /// <summary>
    /// The maximum length in bytes of a path below the root. The system limits the length of paths, so the host could neither measure nor
    /// delete a file with a much longer one.
    /// </summary>
    private const int PathBytesMax = 512;

    private const int NoSpace = 28;

    /// <summary>The bytes that are charged so far. Invariant: never less than the bytes that the folder really uses.</summary>
    private long _used = long.MaxValue;
    private bool _isExact;
    private bool _isFull;

    /// <summary>The guest's open files. They use disk space even after they are deleted.</summary>
    public HashSet<FileDescriptor> OpenFiles { get; } = [];

    /// <exception cref="IOException">There is no room.</exception>
    public void Charge(long bytes)
    {
        if (bytes <= 0)
        {
            return;
        }

        if (bytes > bytesMax - _used && !_isExact)
        {
            _used =
                Walk(root, static (ref entry) => EntryBytes + (entry.IsDirectory ? 0 : entry.Length)).Sum()
                + OpenFiles.Where(static file => file.MayBeDeleted).Sum(static file => file.Length);
            _isExact = true;
        }

        if (_isFull != (bytes > bytesMax - _used))
        {
            _isFull = !_isFull;
            changed(_isFull);
        }

        _used += _isFull ? throw new IOException("the folder is full", NoSpace) : bytes;
    }

    /// <inheritdoc cref="Charge"/>
    public void ChargeEntry(ResolvedPath place)
    {
        RequireShort(place, below: 0);
        Charge(EntryBytes);
    }

    /// <summary>
    /// Called before a rename within the folder. Checks that no path becomes too long, and notes that the rename may free space by
    /// replacing a file.
    /// </summary>
    public void Move(ResolvedPath from, ResolvedPath to)
    {
        var below =
            from.Status?.Type != Platform.FileType.Directory
                ? 0
                : Walk(from.Host, static (ref entry) =>
                        System.Text.Encoding.UTF8.GetByteCount(entry.ToFullPath().AsSpan(entry.RootDirectory.Length))
                    )
                    .DefaultIfEmpty()
                    .Max();
        RequireShort(to, below);
        Free();
    }

    /// <summary>Called when space may have been freed. The folder is measured again when a charge does not fit.</summary>
    public void Free() => _isExact = false;

    private static void RequireShort(ResolvedPath place, long below)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(string.Join('/', place.Inside)) + below > PathBytesMax)
        {
            throw new PathTooLongException();
        }
    }

    private static FileSystemEnumerable<long> Walk(string folder, FileSystemEnumerable<long>.FindTransform measure) =>
        new(
            folder,
            measure,
            new()
            {
                RecurseSubdirectories = true,
                AttributesToSkip = FileAttributes.None,
                IgnoreInaccessible = false,
            }
        )
        {
            ShouldRecursePredicate = static (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        };
}
