using System.Buffers;
using Wetware.Client.Serialization.Messages;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// The base class of a state machine with typed commands. A command that its serializer cannot read fails before it enters the log. If a
/// build of the application cannot read a command that is already in the log, its replica stops at that command. See
/// <see cref="IReplicatedMachine"/> for the rules.
/// </summary>
/// <param name="contract">Its serializers.</param>
public abstract class ReplicatedMachine<TCommand, TQuery, TReply>(MachineContract<TCommand, TQuery, TReply> contract)
    : IReplicatedMachine,
        ICommandValidator,
        ITypedMachine<RemoteMachine<TCommand, TQuery, TReply>, IRemoteMachine<TCommand, TQuery, TReply>>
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
            typed = contract.Read(command, context.CommandVersion);
        }
        catch (Exception failure) when (context.IsValidated)
        {
            throw new InvalidDataException(
                $"this build cannot read the accepted command {context.CommandNumber} of version {context.CommandVersion}: {failure.Message}",
                failure
            );
        }
        catch (FormatException)
        {
            context.RejectUnreadable();
            return;
        }

        var result = Apply(context, typed);
        if (typed is IReturns declared && declared.FindMismatch(result) is { } mismatch)
        {
            // Do not send a reply of the wrong type: the caller would misread it, and a serializer that fails on it would stop the machine.
            context.RejectReply($"it took effect, but {mismatch}");
            return;
        }

        try
        {
            WriteReply(typed, result, reply);
        }
        catch (Exception failure) when (context.RejectsBadReplies && failure is not OutOfMemoryException)
        {
            // Serializing can fail, for example, because JSON has no NaN. The text of the exception is left out, because it can differ
            // between replicas.
            var why = context.ReadsWhole ? MessageJson.Explain(failure) : failure.GetType().Name;
            context.RejectReply($"it took effect, but its reply cannot be serialized ({why})");
        }
    }

    /// <inheritdoc/>
    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer)
    {
        var typed = contract.Queries.Deserialize(query);
        var result = Query(typed);
        if (typed is IReturns declared && declared.FindMismatch(result) is { } mismatch)
        {
            throw new InvalidCastException(mismatch);
        }

        WriteReply(typed, result, answer);
    }

    /// <inheritdoc/>
#pragma warning disable CA1033 // A public member could collide with one of a derived class.
    int ICommandValidator.Validate(ReadOnlySpan<byte> command, int version) => contract.VersionOf(contract.Read(command, version));

    string ITypedMachine<RemoteMachine<TCommand, TQuery, TReply>, IRemoteMachine<TCommand, TQuery, TReply>>.ContractName => contract.Name;

    RemoteMachine<TCommand, TQuery, TReply> ITypedMachine<
        RemoteMachine<TCommand, TQuery, TReply>,
        IRemoteMachine<TCommand, TQuery, TReply>
    >.ClientOf(RemoteMachine machine) => new(machine, contract);
#pragma warning restore CA1033

    /// <summary>The caller reads a reply of the type object as its request declares it, so the default JSON writes it as that type.</summary>
    private void WriteReply<TRequest>(TRequest request, TReply result, IBufferWriter<byte> output)
    {
        if (typeof(TReply) == typeof(object) && request is IReturns declared && TypedPayloads.JsonOf(contract.Replies) is { } replies)
        {
            var json = replies.For(declared.ReplyType);
            json.Write(result, output, json.Enums);
        }
        else
        {
            contract.Replies.Serialize(result, output);
        }
    }
}
