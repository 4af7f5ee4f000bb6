using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Queue.Applications;

/// <summary>
/// The log entries with a command that this build of the application has rejected as unreadable, although another build may have applied
/// it.
/// </summary>
/// <param name="First">The indexes of the earliest such entries, at most <see cref="ListedMax"/> of them.</param>
/// <param name="Last">The last one.</param>
/// <param name="Count">Their total number.</param>
internal sealed record UnreadableEntries(ImmutableList<LogIndex> First, LogIndex Last, long Count)
{
    private const int ListedMax = 100;

    public static UnreadableEntries Of(LogIndex entry) => new([entry], entry, 1);

    public UnreadableEntries With(LogIndex entry) =>
        entry == Last ? this : new(Count < ListedMax ? First.Add(entry) : First, entry, Count + 1);

    public override string ToString() =>
        string.Join(", ", First) + (Count > ListedMax ? $" and {Count - ListedMax} more up to {Last}" : "");
}
