using Wetware.Core;

namespace Wetware.Protocol.Machines;

/// <summary>What a state machine can know and do while it applies an entry. It is the same on every replica.</summary>
public abstract class MachineContext
{
    /// <summary>
    /// The index of the log entry. It does not identify a command, because the commands of one batch share it; see
    /// <see cref="CommandNumber"/>.
    /// </summary>
    public abstract LogIndex Index { get; }

    /// <summary>
    /// The number of the command in the life of the machine, from 1 on, without gaps. Rejected commands count. Outside
    /// <see cref="IReplicatedMachine.Apply"/>, it is that of the last command.
    /// </summary>
    /// <remarks>By default, as in a test's context, each entry has one command, so this equals the index.</remarks>
    public virtual ulong CommandNumber => Index.Value;

    /// <summary>When the leader accepted the entry, to the millisecond. It never goes back.</summary>
    public abstract DateTimeOffset Time { get; }

    /// <summary>
    /// The wall-clock date of the entry. It equals <see cref="Time"/>, unless the system clocks ran ahead and were set back: then this date
    /// goes back with them. Use it to compare with dates from clients, and use <see cref="Time"/> for durations.
    /// </summary>
    public virtual DateTimeOffset Date => Time;

    /// <summary>
    /// The version of the machine that its Raft group has switched to. A newer build must behave like this version until the group
    /// switches.
    /// </summary>
    public abstract int Version { get; }

    /// <summary>
    /// The version of the machine for which the client has written the command; by default 1. It is never above <see cref="Version"/>.
    /// </summary>
    public virtual int CommandVersion => 1;

    /// <summary>Whether an <see cref="ICommandValidator"/> has accepted the command, so that no build may skip it.</summary>
    internal virtual bool IsValidated => false;

    /// <summary>
    /// Whether a reply that cannot be serialized fails only the command instead of stopping the machine. True from cluster level 8
    /// on.
    /// </summary>
    internal virtual bool RejectsBadReplies => false;

    /// <summary>The most bytes of a published message, with its headers.</summary>
    internal virtual int MessageBytesMax => Queues.QueueLimits.PayloadBytesMax;

    /// <summary>Whether the command was validated by <see cref="IObjectCodec.ValidatorAt"/>, and must be read in the same way.</summary>
    internal bool ReadsWhole { get; set; }

    /// <summary>The cluster level by whose rules the commands of the entry were validated; 0 if the entry does not name it.</summary>
    internal uint EntryLevel { get; set; }

    /// <summary>
    /// Whether the bytes of the next reply or message enter the checksum. An <see cref="IObjectCodec"/> hashes members instead.
    /// </summary>
    internal bool HashesBytes { get; set; } = true;

    /// <summary>A header for the next message; null for none. It differs between builds, so it stays out of the checksum.</summary>
    internal Queues.EnumHeader? Enums { get; set; }

    /// <summary>
    /// Asks for one call of <see cref="IReplicatedMachine.OnTimer"/> at or after a time. Replaces a timer with this name.
    /// </summary>
    /// <exception cref="ArgumentException">The name is empty, not valid text, or over <see cref="MachineLimits.NameBytesMax"/>.</exception>
    public abstract void SetTimer(string name, DateTimeOffset time);

    /// <summary>
    /// Like <see cref="SetTimer"/>, for a <see cref="Date"/>. The timer keeps its date when the system clocks are set back.
    /// </summary>
    /// <inheritdoc cref="SetTimer" path="/exception"/>
    public virtual void SetDateTimer(string name, DateTimeOffset date) => SetTimer(name, date);

    /// <summary>Removes a timer, and returns whether it was set.</summary>
    public abstract bool CancelTimer(string name);

    /// <summary>Publishes a message exactly once, in order. A queue that does not exist is created with the default options.</summary>
    /// <exception cref="ArgumentException">
    /// No queue can have the name, or the payload is over <see cref="Queues.QueueLimits.PayloadBytesMax"/>.
    /// </exception>
    public abstract void Publish(string queue, ReadOnlySpan<byte> payload);

    /// <summary>Fails the call of the client instead of replying. It undoes nothing, so reject a command before it has an effect.</summary>
    public abstract void Reject(string reason);

    /// <summary>
    /// Publishes a message with <see cref="MessageOptions"/>. By default, as in a test's context, the options are dropped.
    /// </summary>
    internal virtual void PublishWith(string queue, ReadOnlySpan<byte> payload, in MessageOptions options) => Publish(queue, payload);

    /// <summary>Returns the exception for options of a message that break a rule.</summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Usage", "MA0015", Justification = "The rule names the option.")]
    internal virtual ArgumentException RefuseOptions(string rule) => new(rule);

    /// <summary>
    /// Rejects a command that this build cannot read, if the log does not record that a validator has accepted the command.
    /// </summary>
    /// <remarks>
    /// The reason is a fixed text, because replies are replicated state, and the text of an exception may differ between builds.
    /// </remarks>
    internal virtual void RejectUnreadable() => Reject("its serializer cannot read it");

    /// <summary>Rejects a command because its reply is invalid, unless the machine has already given a reason of its own.</summary>
    internal virtual void RejectReply(string reason) => Reject(reason);
}
