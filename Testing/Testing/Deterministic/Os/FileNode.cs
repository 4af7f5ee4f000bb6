using Wetware.Testing.Disks;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>A file or folder of a <see cref="FileSystem"/>.</summary>
internal sealed class FileNode(long number, SimulatedInode? content)
{
    public long Number => number;

    /// <summary>The content of a file; null for a folder.</summary>
    public SimulatedInode? Content => content;

    public SortedDictionary<string, FileNode> Names { get; set; } = [with(StringComparer.Ordinal)];

    public SortedDictionary<string, FileNode> DurableNames { get; } = [with(StringComparer.Ordinal)];

    public int Permissions { get; set; }

    /// <summary>The time of the last write, since 1970.</summary>
    public TimeSpan Modified { get; set; }

    /// <summary>The preallocated bytes.</summary>
    public long Reserved { get; set; }

    /// <summary>
    /// The offset at which a hole begins that reaches to the end of the file, and takes no disk space; <c>long.MaxValue</c> if there is
    /// none.
    /// </summary>
    public long HoleFrom { get; set; } = long.MaxValue;

    public bool IsDeleted { get; set; }

    public List<(OpenFile Holder, bool IsExclusive)> Locks { get; } = [];

    public long UsedBytes =>
        content is null ? Names.Values.Sum(static node => node.UsedBytes) : Math.Min(HoleFrom, Math.Max(Reserved, content.Length));
}
