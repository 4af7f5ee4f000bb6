using System.Globalization;
using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>The names of the files in a data folder.</summary>
internal static class FileNames
{
    public const string Lock = "lock";
    public const string Identity = "identity";
    public const string State = "state";

    /// <summary>The file of the <see cref="Files.FolderStamp"/>. The log itself neither reads nor needs it.</summary>
    public const string Stamp = "stamp";

    /// <summary>The name of a stamp that could not be renewed.</summary>
    public const string StaleStamp = "stamp.stale";

    /// <summary>The suffix of incomplete files. They are deleted when the log is opened.</summary>
    public const string Temporary = ".tmp";

    /// <summary>An empty marker file. If it exists when the log is opened, the snapshots may be damaged and should be verified.</summary>
    public const string Suspect = "suspect";

    private const string ReceivedSuffix = ".received" + Temporary;
    private const string OutdatedSuffix = ".outdated";
    private const string PartSuffix = ".part";
    private const string SegmentSuffix = ".log";
    private const string MapSuffix = ".map";
    private const string RetainedSuffix = ".retained";
    private const string SnapshotSuffix = ".snapshot";
    private const string PartialSuffix = ".partial";

    public static string Segment(ulong number) => string.Create(CultureInfo.InvariantCulture, $"{number:x16}{SegmentSuffix}");

    public static bool TrySegment(string name, out ulong number) => TryNumbered(name, SegmentSuffix, out number);

    public static string Part(ulong number) => string.Create(CultureInfo.InvariantCulture, $"{number:x16}{PartSuffix}");

    public static bool TryPart(string name, out ulong number) => TryNumbered(name, PartSuffix, out number);

    /// <summary>
    /// The name of a part's extent map. A part is an immutable piece of stored data that snapshots share, and its map says where its bytes
    /// are in a log segment.
    /// </summary>
    public static string Map(ulong part, ulong segment) =>
        string.Create(CultureInfo.InvariantCulture, $"{part:x16}-{segment:x16}{MapSuffix}");

    public static bool TryMap(string name, out ulong part, out ulong segment)
    {
        part = 0;
        segment = 0;
        return name.Length > 17
            && name[16] == '-'
            && TryHex(name.AsSpan(0, 16), out part)
            && part > 0
            && TryNumbered(name[17..], MapSuffix, out segment);
    }

    /// <summary>The name of a retained segment: one that has left the log, but still holds the bytes of some parts.</summary>
    public static string Retained(ulong number) => string.Create(CultureInfo.InvariantCulture, $"{number:x16}{RetainedSuffix}");

    public static bool TryRetained(string name, out ulong number) => TryNumbered(name, RetainedSuffix, out number);

    /// <summary>The list of the parts that a group has received. Releases without such lists delete it, and those parts.</summary>
    public static string Received(GroupId group) => string.Create(CultureInfo.InvariantCulture, $"{group.Value:x16}{ReceivedSuffix}");

    public static bool IsReceived(string name) => TryNumbered(name, ReceivedSuffix, out _);

    /// <summary>An empty marker: the group's snapshot must make room for that of another member before the group starts.</summary>
    public static string Outdated(GroupId group) => string.Create(CultureInfo.InvariantCulture, $"{group.Value:x16}{OutdatedSuffix}");

    public static bool TryOutdated(string name, out ulong group) => TryNumbered(name, OutdatedSuffix, out group);

    public static string Snapshot(GroupId group, LogIndex index, Term term) =>
        string.Create(CultureInfo.InvariantCulture, $"{group.Value:x16}-{index.Value:x16}-{term.Value:x16}{SnapshotSuffix}");

    public static string PartialSnapshot(GroupId group, LogIndex index, Term term) => Snapshot(group, index, term) + PartialSuffix;

    public static bool TrySnapshot(string name, out GroupId group, out LogIndex index, out Term term, out bool isPartial)
    {
        (group, index, term) = default((GroupId, LogIndex, Term));
        isPartial = name.EndsWith(PartialSuffix, StringComparison.Ordinal);
        var whole = isPartial ? name.AsSpan(0, name.Length - PartialSuffix.Length) : name;
        if (
            whole.Length != 50 + SnapshotSuffix.Length
            || !whole.EndsWith(SnapshotSuffix, StringComparison.Ordinal)
            || whole[16] != '-'
            || whole[33] != '-'
            || !TryHex(whole[..16], out var groupValue)
            || !TryHex(whole.Slice(17, 16), out var indexValue)
            || !TryHex(whole.Slice(34, 16), out var termValue)
        )
        {
            return false;
        }

        (group, index, term) = (new(groupValue), new(indexValue), new(termValue));
        return true;
    }

    private static bool TryNumbered(string name, string suffix, out ulong number)
    {
        number = 0;
        return name.Length == 16 + suffix.Length
            && name.EndsWith(suffix, StringComparison.Ordinal)
            && TryHex(name.AsSpan(0, 16), out number)
            && number > 0;
    }

    private static bool TryHex(ReadOnlySpan<char> text, out ulong value) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}
