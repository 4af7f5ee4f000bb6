using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Wetware.Client;
using Wetware.Client.Serialization;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Tests.Values;

/// <summary>The only voter of a JSON machine, with its log. Another build can take over from the log or from a snapshot.</summary>
internal sealed class Replica
{
    private readonly MachineRegistration _build;
    private List<byte[]> _log = [];

    private Replica(Func<IReplicatedMachine> create, int level)
    {
        _build = new("m", create);
        Core = new(_build);
        Level = level;
        Codec.Warn = Warnings.Add;
    }

    public MachineCore Core { get; }

    public int Level { get; set; }

    public ulong Session { get; set; }

    /// <summary>Whether its commands are those of a typed client, and not those of HTTP.</summary>
    public bool IsTyped { get; set; }

    public List<string> Warnings { get; } = [];

    public IObjectCodec Codec => ((IObjectMachine)Core.Machine).Codec!;

    public string? Loss => Codec.TryVerify(int.MaxValue, out var loss) ? loss : "too large";

    public static Replica Start(Func<IReplicatedMachine> create, int level = FeatureLevel.ClosedTypes)
    {
        var replica = new Replica(create, level);
        replica.Apply(MachineRequests.Switch(1, level).Encode());
        if (replica.Core.NewInitialState() is { } initial)
        {
            replica.Apply(initial);
        }

        replica.Session = replica.OpenSession();
        return replica;
    }

    public static byte[] Write<T>(T value, PayloadJson? json = null)
    {
        var bytes = new ArrayBufferWriter<byte>();
        (json ?? PayloadJson.Default).SerializerOf<T>(JsonUse.Request).Serialize(value, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    public static T Read<T>(ReadOnlySpan<byte> bytes, PayloadJson? json = null) =>
        (json ?? PayloadJson.Default).SerializerOf<T>(JsonUse.Request).Deserialize(bytes);

    /// <summary>Writes a value as a queue does.</summary>
    public static (byte[] Payload, ReadOnlyMemory<byte> Headers) Enqueue<T>(T value, PayloadJson? json = null, LossLog? log = null)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var serializer = (json ?? PayloadJson.Default).SerializerOf<T>(log: log);
        serializer.Serialize(value, bytes);
        return (bytes.WrittenSpan.ToArray(), serializer.Whole!.Enums.Header?.AddTo(default, int.MaxValue) ?? default);
    }

    public static T Dequeue<T>((byte[] Payload, ReadOnlyMemory<byte> Headers) message, PayloadJson? json = null, LossLog? log = null) =>
        (json ?? PayloadJson.Default).SerializerOf<T>(log: log).Read(message.Payload, message.Headers);

    public ulong OpenSession() => BinaryPrimitives.ReadUInt64LittleEndian(Apply(MachineRequests.OpenSession(7).Encode()).AsSpan(1));

    /// <summary>Applies the last request again.</summary>
    public byte[] Retry() => Apply(_log[^1]);

    /// <summary>Reads the first message that the machine has published.</summary>
    public T Published<T>()
    {
        var message = Core.Unpublished.First();
        return Dequeue<T>((message.Payload.ToArray(), MessageOptions.Decode(message.Options).Headers));
    }

    /// <exception cref="InvalidOperationException">The command has failed.</exception>
    public byte[] Execute(byte[] command, uint key = 0)
    {
        ReadOnlySpan<byte> items = Propose(command, count: 1, key).AsSpan(1);
        Assert.True(MachineRequest.TryReadItem(ref items, out var reply, out var status));
        return status == MachineStatus.Ok
            ? reply.ToArray()
            : throw new InvalidOperationException($"{status}: {Encoding.UTF8.GetString(reply)}");
    }

    /// <summary>Proposes a request with copies of a command, and returns its reply.</summary>
    public byte[] Propose(byte[] command, int count, uint key = 0)
    {
        var body = new ArrayBufferWriter<byte>();
        for (var i = 0; i < count; i++)
        {
            (CommandTag.Plain with { Key = key, IsTyped = IsTyped }).Write(body, command);
        }

        var request = new MachineRequest(MachineRequestKind.ExecuteTagged, Session, (ulong)_log.Count).Encode(body.WrittenSpan);
        body.ResetWrittenCount();
        CommandValidation.WriteEntry((ICommandValidator)Core.Machine, _build, request, body, level: Level, room: Core.CommandRoom);
        return Apply(body.WrittenSpan.ToArray());
    }

    /// <summary>Records this build's hashes in the log.</summary>
    public void Checkpoint()
    {
        Apply(MachineRequests.Checkpoint(voters: 1, Level).Encode());
        Apply(Core.Comparison!.NewReport(new(1))!);
    }

    public byte[] Apply(byte[] entry)
    {
        _log.Add(entry);
        return Core.Apply(new((ulong)_log.Count), 1_000, entry).ToArray();
    }

    public Replica Replay(Func<IReplicatedMachine>? create = null)
    {
        var next = new Replica(create ?? _build.Create, Level) { Session = Session };
        _log.ForEach(entry => next.Apply(entry));
        return next;
    }

    public Replica Reload(Func<IReplicatedMachine>? create = null)
    {
        using var snapshot = new MemoryStream();
        Core.Capture(out _)(snapshot);
        snapshot.Position = 0;
        var next = new Replica(create ?? _build.Create, Level) { Session = Session, _log = [.. _log] };
        next.Core.Restore(snapshot);
        return next;
    }
}
