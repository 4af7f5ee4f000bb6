namespace Wetware.Wasm.Platform;

/// <summary>What the system knows about a file. Times are nanoseconds since 1970.</summary>
internal readonly record struct FileStatus(
    FileType Type,
    ulong Device = 0,
    ulong Inode = 0,
    long Links = 1,
    long Size = 0,
    long Accessed = 0,
    long Modified = 0,
    long Changed = 0
);
