namespace Wetware.Client;

/// <summary>What the hosts and the callers of a machine with typed commands agree on.</summary>
/// <param name="Name">The name of the machine.</param>
/// <param name="Commands">Serializes its commands.</param>
/// <param name="Queries">Serializes its queries.</param>
/// <param name="Replies">Serializes the replies to both. Equal values must have equal bytes, if the machine has a digest.</param>
public sealed record MachineContract<TCommand, TQuery, TReply>(
    string Name,
    IPayloadSerializer<TCommand> Commands,
    IPayloadSerializer<TQuery> Queries,
    IPayloadSerializer<TReply> Replies
);
