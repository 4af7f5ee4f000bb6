using System.Buffers;
using System.ComponentModel;
using Wetware.Core;
using Wetware.Queue.Sessions;
using Wetware.Queue.Snapshots;

namespace Wetware.Queue;

/// <summary>
/// The replicated state of a queue state machine at the time of <see cref="QueueMachine.Capture"/>. Any thread can write it as a snapshot
/// while the machine applies commands. Both share pages, and the machine copies the pages that it changes.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class QueueCapture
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
        (_frozen, _frozenSessions) = (FrozenState.Of(state), sessions.Freeze());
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
    /// Ends the capture. Call it on the machine's thread, when no thread writes the state. Then the machine can be captured again.
    /// </summary>
    public void Release()
    {
        Invariant.Check(_state is not null && _sessions is not null);
        _frozen.Release(_state);
        _sessions.Release();
        (_state, _sessions) = (null, null);
    }
}
