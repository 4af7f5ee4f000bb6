using System.Runtime.InteropServices;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Finds the commands that publish to a message group while an earlier publish to it has no answer. Safe for concurrent use.</summary>
/// <remarks>
/// A caller publishes A and B to one group without awaiting A, and each gets a batch. The leader dies with A's batch, and the next leader
/// gets B's before A's is sent again. So a batch with such a follower waits until no other is in flight. Other batches still overlap.
/// </remarks>
internal sealed class GroupOrder
{
    private readonly Lock _gate = new();

    /// <summary>The number of unanswered messages of each group. Invariant: no count is 0.</summary>
    private readonly Dictionary<ulong, int> _unanswered = [];

    /// <summary>The commands that follow an unanswered one, and wait for their batch.</summary>
    private readonly HashSet<PooledCommand> _followers = [];
    private volatile bool _hasFollowers;

    public bool HasFollowers => _hasFollowers;

    /// <summary>Records a command that is about to wait for a batch.</summary>
    public void Add(PooledCommand command)
    {
        var operations = OperationsOf(command);
        if (!HasGroups(operations))
        {
            return;
        }

        lock (_gate)
        {
            foreach (ref readonly var operation in operations)
            {
                if (_unanswered.ContainsKey(operation.Group))
                {
                    _followers.Add(command);
                    _hasFollowers = true;
                }
            }

            Count(operations, +1);
        }
    }

    /// <summary>Records that a batch starts.</summary>
    public void Start(List<PooledCommand> batch)
    {
        if (!_hasFollowers)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var command in batch)
            {
                _followers.Remove(command);
            }

            _hasFollowers = _followers.Count > 0;
        }
    }

    /// <summary>Records that a command has its answer or failure.</summary>
    public void Remove(PooledCommand command)
    {
        var operations = OperationsOf(command);
        if (HasGroups(operations))
        {
            lock (_gate)
            {
                Count(operations, -1);
            }
        }
    }

    private static ReadOnlySpan<QueueOperation> OperationsOf(PooledCommand command) =>
        command.Given is { Kind: CommandKind.Transact } given ? given.Operations.ToArray() : command.Operations;

    private static bool HasGroups(ReadOnlySpan<QueueOperation> operations)
    {
        foreach (ref readonly var operation in operations)
        {
            if (operation.Group != 0)
            {
                return true;
            }
        }

        return false;
    }

    private void Count(ReadOnlySpan<QueueOperation> operations, int change)
    {
        foreach (ref readonly var operation in operations)
        {
            if (operation.Group == 0)
            {
                continue;
            }

            ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(_unanswered, operation.Group, out _);
            count += change;
            if (count == 0)
            {
                _unanswered.Remove(operation.Group);
            }
        }
    }
}
