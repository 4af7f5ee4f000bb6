using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// A pooled request to a state machine, and its reply: a command, a batch of commands, or a query. The caller returns it to the pool after
/// a reply. After an exception, an attempt may still be using it, so it is left to the garbage collector.
/// </summary>
/// <remarks>
/// Invariants: a request takes a number from its sender if and only if it is not idempotent. A command with a version or an idempotency key
/// is only in a tagged batch, because replicas would read its tag as a part of the command in any other.
/// </remarks>
internal sealed class MachineCall : PendingCommand<MachineStatus>
{
    private PooledBuffer _bytes = null!;
    private MachineRequest _header;

    /// <summary>The bytes after the header.</summary>
    public ReadOnlySpan<byte> Body => _bytes.Written.Span[MachineRequest.Bytes..];

    /// <summary>The version and the idempotency key of a single command.</summary>
    public CommandTag Tag { get; set; }

    /// <summary>The reply without its status. Valid until <see cref="Return"/>.</summary>
    public ReadOnlyMemory<byte> Reply { get; private set; }

    /// <summary>
    /// True for a query. Also true for a command that already has a command session and a number, by which the cluster recognizes a repeat.
    /// </summary>
    public override bool IsIdempotent => !_header.HasCommands || _header.Session != 0;

    /// <summary>
    /// The kind of batch that this command needs. Older clusters refuse tagged batches, which carry versions and idempotency keys, so
    /// commands without a tag are kept out of them.
    /// </summary>
    public MachineRequestKind BatchKind => Tag.HasFields ? MachineRequestKind.ExecuteTagged : MachineRequestKind.Execute;

    /// <summary>A request with a copy of a body.</summary>
    public static MachineCall Of(in MachineRequest header, ReadOnlySpan<byte> body = default)
    {
        var call = Pool<MachineCall>.Rent();
        (call._header, call._bytes) = (header, PooledBuffer.Rent());
        call._bytes.Reserve(MachineRequest.Bytes + body.Length);
        call._bytes.Advance(MachineRequest.Bytes);
        call._bytes.Append(body);
        return call;
    }

    /// <summary>Serializes a value as the body of this request.</summary>
    public void Write<T>(IPayloadSerializer<T> serializer, T value) => serializer.Serialize(value, _bytes);

    /// <summary>Adds a command to a batch.</summary>
    public void Add(MachineCall command)
    {
        Invariant.Check(_header.Kind == MachineRequestKind.ExecuteTagged || _header.Kind == command.BatchKind);
        command.Tag.Write(_bytes, command.Body);
    }

    public override ReadOnlyMemory<byte> Encode(ulong session, ulong number)
    {
        Invariant.Check(IsIdempotent == (number == 0));
        (IsIdempotent ? _header : _header with { Session = session, Number = number }).Write(MemoryMarshal.AsMemory(_bytes.Written).Span);
        return _bytes.Written;
    }

    public override MachineStatus ReadReply(ReadOnlyMemory<byte> reply)
    {
        // The reply has at least its status byte. If a node sends an empty reply, the call fails before it gets here.
        Invariant.Check(!reply.IsEmpty);
        Reply = reply[1..];
        return (MachineStatus)reply.Span[0];
    }

    /// <summary>Completes this command with its part of a batch's reply. The reply overwrites the command's bytes.</summary>
    public void Answer(MachineStatus status, ReadOnlySpan<byte> reply)
    {
        Reply = _bytes.Set(reply);
        Answer(status);
    }

    public void Return()
    {
        Invariant.Check(_bytes is not null);
        _bytes.Return();
        (_bytes, Reply) = (null!, default);
        Reset();
        Pool<MachineCall>.Return(this);
    }
}
