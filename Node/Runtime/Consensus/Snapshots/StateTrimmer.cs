using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Platform.Loops;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// Frees what a replicated state no longer needs, in two independent ways. The state compacts itself in small steps. And a small state that
/// still holds far too much memory is replaced by an equal one, loaded from its snapshot.
/// </summary>
internal sealed class StateTrimmer(GroupId id, IReplicatedState state, ILogWriter log, Heap? heap)
{
    private LogIndex _appliedAtTick;

    // The memory that the state held after the last reload. Another reload is only worthwhile at twice as much.
    private long _reloadedBytes;

    /// <summary>Whether the state has more steps of compaction to do.</summary>
    public bool IsCompacting { get; private set; }

    /// <summary>Whether another thread loads the snapshot for <see cref="Reload"/>. Invariant: there is at most one such load.</summary>
    public bool IsReloading { get; private set; }

    public bool IsBusy => IsCompacting || IsReloading;

    /// <summary>Whether a state of this size holds far more memory than it needs, as after it has shrunk, and can be reloaded.</summary>
    public bool HasUnusedMemory(long stateBytes) =>
        state.SharedBytes == 0
        && stateBytes <= Limits.TrimStateBytesMax
        && state.BytesHeld > Math.Max((4 * stateBytes) + Limits.StateBytesIdleMax, 2 * _reloadedBytes);

    /// <summary>Compacts the state by one step, or by several if no entry was applied since the last tick.</summary>
    public void Tick(LogIndex applied)
    {
        IsCompacting = state.Compact();
        for (var step = 1; IsCompacting && applied == _appliedAtTick && step < Limits.CompactionsPerTick; step++)
        {
            IsCompacting = state.Compact();
        }

        _appliedAtTick = applied;
    }

    /// <summary>Loads a snapshot of the current state on another thread, and puts the result in the place of the state.</summary>
    /// <param name="stored">The snapshot.</param>
    /// <param name="canReplace">Called on the Raft loop after the load. If it returns false, the loaded state is dropped.</param>
    public void Reload(Snapshot stored, Func<Snapshot, bool> canReplace)
    {
        Invariant.Check(!IsReloading);
        IsReloading = true;
        log.LoadSnapshot(id, stored, content =>
        {
            _ = MemberDirectory.Cut(content, out var rest);
            var place = state.Load(rest);
            return () =>
            {
                IsReloading = false;
                if (!canReplace(stored))
                {
                    return;
                }

                var digest = state.Digest;
                place();
                Invariant.Check(state.Digest == digest);
                _reloadedBytes = state.BytesHeld;
                heap?.Compact();
            };
        });
    }
}
