using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>Delivers encoded commands to the leader of their placement group (a shard). Safe for concurrent use.</summary>
internal interface ICommandTarget
{
    /// <inheritdoc cref="SessionOwner.IsRecovering"/>
    bool IsRecovering => false;

    /// <summary>Whether the route to the leader is about to change, so that later commands could overtake those in flight.</summary>
    bool IsRerouting => false;

    /// <summary>
    /// The cluster level that a group is likely to have reached; 0 if it is not known.
    /// </summary>
    int LevelOf(GroupId group) => 0;

    /// <summary>Whether a group is likely to refuse commands that add data, because of a disk or memory alarm.</summary>
    bool HasAlarm(GroupId group) => false;

    /// <summary>Sends a command once.</summary>
    /// <param name="group">The placement group.</param>
    /// <param name="command">The command. Borrowed until the task ends.</param>
    /// <param name="reply">Memory that the outcome can use for the reply. Borrowed until the task ends.</param>
    /// <param name="cancellationToken">Asks the attempt to end soon. The token must not be used after the task has ended.</param>
    ValueTask<Outcome> ProposeAsync(GroupId group, ReadOnlyMemory<byte> command, PooledBuffer reply, CancellationToken cancellationToken);
}
