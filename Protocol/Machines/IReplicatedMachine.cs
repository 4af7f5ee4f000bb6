using System.Buffers;

namespace Wetware.Protocol.Machines;

/// <summary>
/// A state machine of the application, which the cluster replicates. Each replica has its own instance, and calls one method at a time.
/// </summary>
/// <remarks>
/// The methods that take a <see cref="MachineContext"/> must be deterministic: their effects may depend only on the state, their arguments
/// and the context. An exception that their own code throws stops the replica at that entry, until its node starts again.
/// </remarks>
public interface IReplicatedMachine
{
    /// <summary>Applies a committed command.</summary>
    /// <param name="context">
    /// Has the command's log index and time, sets this machine's timers, and publishes to the cluster's queues. Valid during the call.
    /// </param>
    /// <param name="command">Whatever a client has sent. Valid during the call.</param>
    /// <param name="reply">Receives the reply, at most <see cref="MachineLimits.ReplyBytesMax"/> bytes.</param>
    void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply);

    /// <summary>Answers a query without changing the state. An exception fails only the query.</summary>
    /// <param name="query">Whatever a client has sent. Valid during the call.</param>
    /// <param name="answer">Receives the answer, at most <see cref="MachineLimits.AnswerBytesMax"/> bytes.</param>
    void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer);

    /// <summary>Writes the whole state. The replica applies no command meanwhile.</summary>
    /// <param name="output">Receives a snapshot of any size.</param>
    /// <param name="version">
    /// The version of the machine that its Raft group has switched to. Every build that supports this version must be able to load the
    /// snapshot.
    /// </param>
    void Save(Stream output, int version);

    /// <summary>Reads a snapshot into a new instance.</summary>
    /// <param name="input">What <see cref="Save"/> has written, on any replica.</param>
    /// <param name="version">The version that was passed when the snapshot was saved.</param>
    void Load(Stream input, int version);

    /// <summary>Takes a copy of the state, so that it is saved in the background while the replica applies commands.</summary>
    /// <param name="version">The version of the machine that its Raft group has switched to.</param>
    /// <returns>
    /// A function that writes the copy like <see cref="Save"/>, and is called on another thread; null to use <see cref="Save"/>.
    /// </returns>
    Action<Stream>? Capture(int version) => null;

    /// <summary>Called when a timer is due. The firing is a log entry, so all replicas run it at the same point.</summary>
    /// <param name="context">The entry, its time, timers and queues. Valid during the call.</param>
    /// <param name="timer">The name that <see cref="MachineContext.SetTimer"/> was given.</param>
    void OnTimer(MachineContext context, string timer) { }

    /// <summary>Called for the log entry at which the machine's Raft group switches to <see cref="MachineContext.Version"/>.</summary>
    /// <param name="context">The entry, its time, timers and queues. Valid during the call.</param>
    /// <param name="former">The version until then; 0 before the first command of the machine.</param>
    void OnVersion(MachineContext context, int former) { }

    /// <summary>
    /// Returns a hash of the state, with which replicas are compared and snapshots verified; null for none. For the same state and the same
    /// active version of the machine, it must be equal in every process and build.
    /// </summary>
    ulong? Digest() => null;
}
