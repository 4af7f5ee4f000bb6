namespace Wetware.Client;

/// <summary>What the nodes that run a state machine with typed commands and its callers agree on: its name and its serializers.</summary>
/// <param name="Name">The name of the machine.</param>
/// <param name="Commands">Serializes its commands. An <see cref="IVersionedSerializer{T}"/> also gives them versions.</param>
/// <param name="Queries">Serializes its queries.</param>
/// <param name="Replies">Serializes the replies to both. Equal values must have equal bytes, because replicas compare them.</param>
public sealed record MachineContract<TCommand, TQuery, TReply>(
    string Name,
    IPayloadSerializer<TCommand> Commands,
    IPayloadSerializer<TQuery> Queries,
    IPayloadSerializer<TReply> Replies
)
{
    internal int VersionOf(TCommand command) => (Commands as IVersionedSerializer<TCommand>)?.VersionOf(command) ?? 1;

    internal TCommand Read(ReadOnlySpan<byte> command, int version) =>
        Commands is IVersionedSerializer<TCommand> versioned ? versioned.Deserialize(command, version) : Commands.Deserialize(command);
}
