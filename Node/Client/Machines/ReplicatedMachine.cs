using System.Buffers;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// The base class of a state machine with typed commands. A command whose serializer throws <see cref="FormatException"/> is rejected,
/// and the machine continues. See <see cref="IReplicatedMachine"/> for the rules.
/// </summary>
/// <param name="contract">Its serializers.</param>
public abstract class ReplicatedMachine<TCommand, TQuery, TReply>(MachineContract<TCommand, TQuery, TReply> contract) : IReplicatedMachine
{
    /// <summary>Applies a committed command, and returns its reply.</summary>
    public abstract TReply Apply(MachineContext context, TCommand command);

    /// <summary>Answers a query without changing the state. An exception fails only the query.</summary>
    public abstract TReply Query(TQuery query);

    /// <inheritdoc/>
    public abstract void Save(Stream output, int version);

    /// <inheritdoc/>
    public abstract void Load(Stream input, int version);

    /// <inheritdoc/>
    public virtual Action<Stream>? Capture(int version) => null;

    /// <inheritdoc/>
    public virtual void OnTimer(MachineContext context, string timer) { }

    /// <inheritdoc/>
    public virtual void OnVersion(MachineContext context, int former) { }

    /// <inheritdoc/>
    public virtual ulong? Digest() => null;

    /// <inheritdoc/>
    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        ArgumentNullException.ThrowIfNull(context);
        TCommand typed;
        try
        {
            typed = contract.Commands.Deserialize(command);
        }
        catch (FormatException)
        {
            // Replies are replicated state, and the text of the exception may differ between builds.
            context.Reject("its serializer cannot read it");
            return;
        }

        contract.Replies.Serialize(Apply(context, typed), reply);
    }

    /// <inheritdoc/>
    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) =>
        contract.Replies.Serialize(Query(contract.Queries.Deserialize(query)), answer);
}
