using System.Buffers;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Types.Driver;

internal interface IEntrances
{
    void Send(Passage passage);

    void Receive(Passage passage);
}

/// <summary>Takes the values of one case through each entrance.</summary>
/// <param name="definition">The class of the case.</param>
/// <param name="level">The cluster level.</param>
/// <param name="hasRemedies">Whether the <c>Converters</c> and <c>Subclasses</c> of the case are registered.</param>
internal sealed class Entrances<T>(Type definition, int level, bool hasRemedies) : IEntrances
{
    private static readonly byte[] s_zero = "0"u8.ToArray();

    private readonly Release _release = new(
        (hasRemedies ? (JsonConverter[]?)definition.GetProperty("Converters")?.GetValue(null) : null) ?? [],
        (hasRemedies ? ((Type, Type, string)[]?)definition.GetProperty("Subclasses")?.GetValue(null) : null) ?? []
    );

    public void Send(Passage passage)
    {
        var value = (T)definition.GetMethod("Make")!.Invoke(null, [passage.Number, passage.Text])!;
        switch (passage.Entrance)
        {
            case Entrance.Message or Entrance.Command or Entrance.Query:
                var serializer = _release.SerializerOf<T>(passage.Entrance == Entrance.Message ? "Message" : "Request", passage.Warnings);
                var bytes = new ArrayBufferWriter<byte>();
                serializer.Serialize(value, bytes);
                passage.Bytes = bytes.WrittenSpan.ToArray();
                passage.Headers = Release.HeadersOf(serializer);
                break;
            case Entrance.Reply:
                passage.Bytes = Start(passage, () => new Replier(() => value)).Execute(s_zero, passage.Hashes);
                break;
            case Entrance.Answer:
                passage.Bytes = Start(passage, () => new Replier(() => value)).Query(s_zero);
                break;
            case Entrance.Publish:
                var publisher = Start(passage, () => new Publisher(() => value));
                publisher.Execute(s_zero, passage.Hashes);
                passage.Bytes = publisher.Core.Unpublished.Single().Payload.ToArray();
                passage.Headers = Release.HeadersOf(_release.SerializerOf<T>("Message", []));
                break;
            default:
                var keeper = Start(passage, static () => new Keeper());
                var state = ((Keeper)keeper.Core.Machine).State;
                state.Value = value;
                state.Self = passage.Entrance == Entrance.GraphSnapshot ? state : null;
                passage.Bytes = keeper.Snapshot();
                Replica.Hash(keeper.Core, passage.Hashes);
                break;
        }

        Observe(passage, value);
    }

    public void Receive(Passage passage)
    {
        switch (passage.Entrance)
        {
            case Entrance.Message or Entrance.Publish:
                Observe(passage, Release.Read(_release.SerializerOf<T>("Message", passage.Warnings), passage.Bytes, passage.Headers));
                break;
            case Entrance.Reply or Entrance.Answer:
                Observe(passage, _release.SerializerOf<T>("Reply", passage.Warnings).Deserialize(passage.Bytes));
                break;
            case Entrance.Command:
                Start(passage, () => new Receiver(value => Observe(passage, value))).Execute(passage.Bytes, passage.Hashes);
                break;
            case Entrance.Query:
                Start(passage, () => new Receiver(value => Observe(passage, value))).Query(passage.Bytes);
                break;
            default:
                var core = MachineCore.Load(
                    new("m", () => _release.Prepare(new Keeper(), passage.Warnings)),
                    new MemoryStream(passage.Bytes)
                );
                Replica.Hash(core, passage.Hashes);
                Observe(passage, ((Keeper)core.Machine).State.Value!);
                break;
        }
    }

    private Replica Start(Passage passage, Func<IReplicatedMachine> create) =>
        new(() => _release.Prepare(create(), passage.Warnings), level);

    /// <summary>The fields come first, because a probe may change the value. Those of packages' types are left out.</summary>
    private void Observe(Passage passage, T value)
    {
        var oracle = new Oracle(passage.Seen);
        if (definition.Namespace != "Cases")
        {
            oracle.Add("fields", value);
        }

        foreach (
            var (name, probe) in ((string, Func<object?>)[])
                definition.GetMethod("Probe")!.Invoke(null, [value, passage.Number, passage.Text])!
        )
        {
            oracle.Add($"probe {name}", probe);
        }
    }

    public sealed class Holder<TValue>
    {
        public TValue? Value { get; set; }

        public Holder<TValue>? Self { get; set; }
    }

    private sealed class Keeper : JsonMachine<Holder<T>, int, int, int>
    {
        public override int Query(int query) => 0;

        protected override int Apply(int command) => 0;
    }

    private sealed class Replier(Func<T> make) : JsonMachine<List<int>, int, int, T>
    {
        public override T Query(int query) => make();

        protected override T Apply(int command) => make();
    }

    private sealed class Publisher(Func<T> make) : JsonMachine<List<int>, int, int, int>
    {
        public override int Query(int query) => 0;

        protected override int Apply(int command)
        {
            Publish("out", make());
            return 0;
        }
    }

    private sealed class Receiver(Action<T> observe) : JsonMachine<List<int>, T, T, int>
    {
        public override int Query(T query) => Apply(query);

        protected override int Apply(T command)
        {
            observe(command);
            return 0;
        }
    }
}
