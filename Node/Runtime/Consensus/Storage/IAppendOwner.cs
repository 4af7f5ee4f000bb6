using Wetware.Core;

namespace Wetware.Host.Consensus.Storage;

/// <summary>The group that an <see cref="AppendJob"/> belongs to, as the log sees it.</summary>
internal interface IAppendOwner
{
    GroupId Id { get; }

    /// <summary>Takes a job back when it is durable. Called on the Raft loop, once for each job, in the order of the jobs.</summary>
    void Appended(AppendJob job);
}
