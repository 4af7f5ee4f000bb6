using Wetware.Core;

namespace Wetware.Host.Consensus.Storage;

/// <summary>Runs the slow part of the log's work on other threads. The Raft loop receives an event when the work has ended.</summary>
internal interface ILogScheduler
{
    /// <summary>Runs a flush, and posts <see cref="RaftEventKind.Flushed"/> when it has ended. Only one flush runs at a time.</summary>
    void Flush(Action run);

    /// <summary>
    /// Runs a function that stores or loads a snapshot, and posts the action that it returns as a <see cref="RaftEventKind.Call"/>.
    /// </summary>
    void Store(GroupId group, Func<Action> run);

    /// <summary>Like <see cref="Store"/>, for a read that a committed command waits for.</summary>
    void Fetch(GroupId group, Func<Action> read) => Store(group, read);
}
