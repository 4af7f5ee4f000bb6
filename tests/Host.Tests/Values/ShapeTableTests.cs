using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Client;
using Wetware.Protocol.Machines;
using Property = Wetware.Testing.Property;

namespace Wetware.Host.Tests.Values;

/// <summary>
/// Each shape passes through each entrance. It arrives equal, unless its row has the words with which it must be refused.
/// </summary>
[Long]
public sealed class ShapeTableTests
{
    private static readonly PayloadJson s_generated = PayloadJson.Of(SampleJson.Default);

    private static readonly IRow[] s_rows =
    [
        new Row<Plain>(static (n, s) => new(n, s), static v => v),
        new Row<Unsealed>(static (n, _) => new(n), static v => v),
        new Row<Inits>(static (n, s) => new() { S = s, N = n }, static v => v),
        new Row<Fields>(static (n, s) => new(n) { S = s }, static v => (v.N, v.S)),
        new Row<PrivateSet>(static (n, _) => PrivateSet.Of(n), static v => v),
        new Row<InternalInit>(static (n, s) => new(s) { N = n }, static v => v),
        new Row<Inherits>(static (n, _) => new(n), static v => v.Id),
        new Row<Money>(static (n, _) => new(n), static v => v.Amount),
        new Row<Box<Money?>>(static (n, _) => new() { Value = new(n) }, static v => v.Value?.Amount),
        new Row<Key>(static (n, _) => new(n), static v => v),
        new Row<Captures>(static (n, _) => new(n), static v => v.N),
        new Row<Basket>(static (n, s) => new(s) { Lines = { n, 1 } }, static v => v.Lines),
        new Row<OverField>(static (n, _) => new OverField().Add(n), static v => v.Add(1).Lines),
        new Row<OtherName>(static (n, _) => new OtherName().Add(n), static v => v.Add(1).Lines),
        new Row<KeptView>(static (n, _) => new KeptView().Add(n), static v => v.Add(1).Lines),
        new Row<OverSet>(static (_, s) => new OverSet().Add(s).Add("a"), static v => v.Add("A").Tags),
        new Row<FreshId>(static (_, _) => new(), static v => v),
        new Row<Channels>(static (_, s) => new() { All = { s } }, static v => v.All),
        new Row<GetOnly>(
            static (n, _) =>
                new()
                {
                    Inner = { Value = n },
                    Slots = { [1] = n },
                    More = { n },
                },
            static v => v.More.Concat(v.Slots).Append(v.Inner.Value)
        ),
        new Row<Notice>(static (n, s) => n % 3 == 0 ? new Notice(s) : new Text(s, n), static v => v),
        new Row<Figure>(static (n, _) => n % 2 == 0 ? new Circle(n) : new Ring(n, 1), static v => v),
        new Row<IEvent>(static (n, _) => new Opened(n), static v => v),
        new Row<List<Figure>>(static (n, _) => [new Circle(n), new Ring(n, 2)], static v => v),
        new Row<Declared>(static (n, _) => new Listed(n), static v => v),
        new Row<Nameless>(static (n, _) => new Unnamed(n), static v => v, typeRefusal: "Unnamed"),
        new Row<Box<Notice>>(
            static (n, _) => new() { Value = new Generic<int>(n) },
            static v => v.Value,
            messageRefusal: "Value is a Generic",
            stateRefusal: "Value is a Generic"
        ),
        new Row<Factory>(static (_, s) => Factory.Of(s), static v => v.Name),
        new Row<TwoConstructors>(static (n, _) => new(n), static v => v.N),
        new Row<Adds>(static (n, _) => new(n), static v => v.N),
        new Row<Refund>(static (n, _) => new(n | 1), static v => v),
        new Row<Trims>(static (_, s) => new(s), static v => v),
        new Row<Attempt<int>>(static (n, _) => new Succeeded<int>(n), static v => v),
        new Row<Accessors>(static (n, _) => new() { Half = n }, static v => v.Half),
        new Row<Cached>(static (n, _) => new(n), static v => v),
        new Row<Lazily>(static (n, _) => new() { N = n }, static v => v.Twice),
        new Row<Ignores>(static (n, _) => new(n), static v => v.Twice),
        new Row<Tools>(static (n, _) => new() { N = n }, static v => (v.N, v.Gate)),
        new Row<Secret>(static (n, _) => new(n | 1), static v => v.Reveal()),
        new Row<Cents>(static (n, _) => Cents.Of(n | 1), static v => v.Euros, typeRefusal: "Cents._cents"),
        new Row<Omits>(static (n, _) => new() { N = n % 2 }, static v => v),
        new Row<Smart>(static (_, _) => Smart.One, static v => v == Smart.One, typeRefusal: "static instance"),
        new Row<Named>(static (_, s) => new() { Name = s }, static v => v.Name, typeRefusal: "Named"),
        new Row<Colored>(static (n, _) => new((Color)(n & 3), null), static v => v),
        new Row<Dictionary<Color, int>>(static (n, _) => new() { [Color.Blue] = n }, static v => v),
        new Row<Stack<int>>(static (n, _) => new([n, 1, 2]), static v => v),
        new Row<ConcurrentStack<int>>(static (n, _) => new([n, 1, 2]), static v => v),
        new Row<Undo>(static (n, _) => new Undo().Push(n).Push(n + 1), static v => v.Steps),
        new Row<Box<ImmutableStack<int>>>(
            static (n, _) => new() { Value = [n, n + 1] },
            static v => v.Value,
            typeRefusal: "ImmutableStack"
        ),
        new Row<Queue<int>>(static (n, _) => new([n, 1]), static v => v),
        new Row<LinkedList<string>>(static (_, s) => new([s, "b"]), static v => v),
        new Row<ImmutableArray<Money>>(static (n, _) => [new(n)], static v => v[0].Amount),
        new Row<ImmutableDictionary<string, Money>>(
            static (n, s) => ImmutableDictionary<string, Money>.Empty.Add(s, new(n)),
            static v => v.Select(static one => (one.Key, one.Value.Amount))
        ),
        new Row<ReadOnly>(
            static (n, _) => new(new HashSet<int> { n }, new(new Dictionary<int, int> { [1] = n })),
            static v => v.Set.Append(v.Map[1])
        ),
        new Row<Credit>(
            static (n, _) => new() { ByName = n % 2 == 0 ? new(StringComparer.OrdinalIgnoreCase) { ["Ann"] = n } : new() { ["Ann"] = n } },
            static v => v.ByName.ContainsKey("ann")
        ),
        new Row<Headers>(
            static (n, _) => new(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["A"] = n }),
            static v => v.All["a"]
        ),
        new Row<Box<List<HashSet<string>>>>(
            static (_, s) =>
                new()
                {
                    Value =
                    [
                        [with(StringComparer.OrdinalIgnoreCase), "A", s],
                    ],
                },
            static v => v.Value![0].Contains("a")
        ),
        new Row<Ranked>(static (n, s) => new() { Best = { new(n, s), new(n + 1, s) } }, static v => v.Best),
        new Row<Box<Dictionary<Key, int>>>(
            static (n, _) => new() { Value = new() { [new(n)] = 1 } },
            static v => v.Value,
            messageRefusal: "Value"
        ),
        new Row<Counts>(static (n, _) => new([n, 1]), static v => v.Lines.Append(v.Count)),
        new Row<Box<Dictionary<(int, int), Plain>>>(
            static (n, s) => new() { Value = new() { [(n, 1)] = new(n, s) } },
            static v => v.Value,
            messageRefusal: "Value"
        ),
        new Row<Lies>(static (_, _) => new(null!), static v => v, messageRefusal: "Name"),
        new Row<Box<BigInteger>>(static (n, _) => new() { Value = n | 1 }, static v => v.Value, typeRefusal: "Box.Value"),
        new Row<Box<StringBuilder>>(static (_, s) => new() { Value = new($"a{s}") }, static v => v.Value, typeRefusal: "Box.Value"),
        new Row<Box<Random>>(static (n, _) => new() { Value = new(n) }, static v => v.Value!.Next(), typeRefusal: "Box.Value"),
        new Row<Box<object>>(static (n, _) => new() { Value = n }, static v => v.Value, typeRefusal: "Box.Value"),
        new Row<(int, string)>(static (n, s) => (n, s), static v => v),
        new Row<Tuple<int, Money>>(static (n, _) => new(n, new(n)), static v => v.Item2.Amount),
        new Row<double[]>(static (n, _) => [n / 3.0, double.NaN, double.NegativeInfinity], static v => v),
        new Row<byte[]>(static (_, s) => Encoding.UTF8.GetBytes(s), static v => v),
        new Row<Times>(
            static (n, _) => new(DateTimeOffset.UnixEpoch.AddDays(n).ToOffset(new(2, 0, 0)), new(n), new(2030, 1, 1), new("urn:b")),
            static v => v
        ),
        new Row<Box<string>>(static (_, s) => new() { Value = s + "😀"[..1] }, static v => v.Value, messageRefusal: "Value has half"),
        new Row<Tree>(static (n, _) => new(n, new(1, null)), static v => v),
        new Row<Parent>(
            static (n, _) => new Parent(n).Grow(),
            static v => (v.N, v.Children[0].Owner == v),
            messageRefusal: "Children[].Owner"
        ),
    ];

    private interface IRow
    {
        string Name { get; }

        void Check(PayloadJson json, int number, string text);
    }

    public static MatrixTheoryData<string, bool> Rows => new(s_rows.Select(static row => row.Name), [false, true]);

    [Theory]
    [MemberData(nameof(Rows))]
    public void A_value_arrives_equal_or_is_refused_by_name(string shape, bool isGenerated) =>
        Property.Check(
            ArbMap.Default.ArbFor<(int Number, NonNull<string> Text)>(),
            drawn =>
                s_rows
                    .Single(row => row.Name == shape)
                    .Check(isGenerated ? s_generated : PayloadJson.Default, drawn.Number, drawn.Text.Get),
            cases: 10
        );

    private sealed class Row<T>(
        Func<int, string, T> make,
        Func<T, object?> observe,
        string? messageRefusal = null,
        string? stateRefusal = null,
        string? typeRefusal = null
    ) : IRow
    {
        public string Name => typeof(T).ToString().Replace($"{typeof(IRow).Namespace}.", "", StringComparison.Ordinal);

        public void Check(PayloadJson json, int number, string text)
        {
            if (typeRefusal is not null)
            {
                Assert.Contains(
                    typeRefusal,
                    Assert.Throws<InvalidOperationException>(() => json.SerializerOf<T>()).Message,
                    StringComparison.Ordinal
                );
                Assert.Contains(typeRefusal, string.Concat(json.Check(typeof(Box<T>), isState: true)), StringComparison.Ordinal);
                return;
            }

            CheckMessages(json, make(number, text));
            CheckState(json, make(number, text), shares: false);
            CheckState(json, make(number, text), shares: true);
        }

        private static Replica Start<TCommand>(PayloadJson json, Func<TCommand, T> result, bool publishes = true) =>
            Replica.Start(() =>
            {
                var machine = new Echo<TCommand, T>(result, publishes);
                ((IJsonMachine)machine).Use(json);
                return machine;
            });

        private void CheckMessages(PayloadJson json, T value)
        {
            if (messageRefusal is not null)
            {
                Assert.Contains(
                    messageRefusal,
                    Assert.ThrowsAny<Exception>(() => Replica.Write(value, json)).Message,
                    StringComparison.Ordinal
                );

                if (json.Check(typeof(T)) is not [])
                {
                    return;
                }

                var source = Start<int>(json, _ => value, publishes: false);
                Assert.NotEqual((byte)MachineStatus.Ok, source.Core.Query(Replica.Write(0))[0]);
                Assert.Contains(
                    messageRefusal,
                    Assert.ThrowsAny<Exception>(() => source.Execute(Replica.Write(0))).Message,
                    StringComparison.Ordinal
                );
                source.Checkpoint();
                return;
            }

            var message = Replica.Write(value, json);
            var replica = Start<T>(json, static command => command);
            byte[][] arrivals =
            [
                message,
                Replica.Enqueue(value, json).Payload,
                replica.Execute(message),
                replica.Core.Query(message)[1..],
                replica.Core.Unpublished.Single().Payload.ToArray(),
            ];
            var expected = Show(value);
            Assert.All(arrivals, bytes => Assert.Equal(expected, Show(Replica.Read<T>(bytes, json))));
            replica.Checkpoint();
            Assert.Empty(replica.Replay().Core.Mismatch);

            // Showing the value may have filled a cache, which is no reason to refuse it.
            Assert.NotEmpty(Replica.Write(value, json));
        }

        private void CheckState(PayloadJson json, T value, bool shares)
        {
            var replica = Replica.Start(() =>
            {
                var machine = new Keeper<T>();
                ((IJsonMachine)machine).Use(json);
                return machine;
            });
            var state = ((Keeper<T>)replica.Core.Machine).State;
            state.Value = value;
            state.Self = shares ? state : null;
            if (stateRefusal is not null)
            {
                // A snapshot is stored without the comparison if the hashes of the fields agree, so they must not.
                var hash = replica.Codec.CanHashFields ? replica.Codec.HashFields(int.MaxValue) : null;
                var reloaded = Client.Serialization.Declarations.Try(() => replica.Reload());
                Assert.True(hash is null || hash != reloaded?.Codec.HashFields(int.MaxValue));
                Assert.Contains(stateRefusal, replica.Loss, StringComparison.Ordinal);
                return;
            }

            Assert.Null(replica.Loss);
            var loaded = (Keeper<T>)replica.Reload().Core.Machine;
            Assert.Equal(Assert.NotNull(replica.Core.Machine.Digest()), loaded.Digest());
            Assert.Equal(Show(value), Show(loaded.State.Value!));
        }

        private string Show(T value) =>
            observe(value) switch
            {
                IEnumerable items and not string => string.Join('|', items.Cast<object>()),
                var one => $"{one}",
            };
    }
}
