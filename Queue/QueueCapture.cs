using System.Buffers;
using Wetware.Core;
using Wetware.Queue.Sessions;
using Wetware.Queue.Snapshots;

namespace Wetware.Queue;

/// <summary>
/// The replicated state of the queues and keys at the time of <see cref="QueueMachine.Capture"/>. Any thread can write it as a snapshot
/// while the <c>QueueMachine</c> applies commands. The capture shares pages of memory with the live state, which copies a page before it
/// changes it.
/// </summary>
internal sealed class QueueCapture
{
    private readonly LogIndex _applied;
    private readonly ulong _digest;
    private readonly FrozenState _frozen;
    private readonly FrozenSessions _frozenSessions;
    private QueueState? _state;
    private SessionTable? _sessions;

    internal QueueCapture(LogIndex applied, ulong digest, QueueState state, SessionTable sessions)
    {
        state.CheckTotals();
        (_applied, _digest, _state, _sessions) = (applied, digest, state, sessions);
        _frozen = FrozenState.Of(state);
        _frozenSessions = sessions.Freeze(_frozen.Cold);
        _frozen.Payloads.AllowsLost = state.Level >= Protocol.FeatureLevel.DamageTolerance;
    }

    /// <summary>Writes the state as a snapshot. Must not be called after <see cref="Release"/>.</summary>
    public void Write(IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(output);
        Invariant.Check(_state is not null);
        QueueSnapshot.Save(_applied, _frozen, _frozenSessions, _digest, output);
    }

    /// <summary>
    /// Ends the capture. Call it on the thread that uses the <c>QueueMachine</c>, when no call of <c>Write</c> is running. Then the state
    /// can be captured again.
    /// </summary>
    public void Release()
    {
        Invariant.Check(_state is not null && _sessions is not null);
        _frozen.Release(_state);
        _sessions.Release();
        (_state, _sessions) = (null, null);
    }
}
