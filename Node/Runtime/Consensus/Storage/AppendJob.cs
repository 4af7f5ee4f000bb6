using Wetware.Raft;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The data that the log must make durable for one group before the messages of <see cref="Ready.AfterAppend"/> can be delivered. Reused.
/// </summary>
internal sealed class AppendJob
{
    public required IAppendOwner Group { get; init; }

    /// <summary>Its position among the jobs of its group, from 1. The group checks that they return in this order.</summary>
    public long Number { get; set; }

    /// <summary>The hard state, entries and snapshot. It is not filled again until the job has returned.</summary>
    public Ready Ready { get; } = new();

    /// <summary>Releases the entries, so that a pooled job of an idle group does not keep them in memory.</summary>
    public AppendJob Cleared()
    {
        Ready.ReleaseEntries();
        return this;
    }
}
