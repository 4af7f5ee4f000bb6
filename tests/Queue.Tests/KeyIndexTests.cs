using System.Text;
using FsCheck.Fluent;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>The tree and its pages against a sorted dictionary, with leaves so small that the tree gets three levels.</summary>
[Medium]
public sealed class KeyIndexTests
{
    private const int Numbers = 12_000;

    private enum Verb
    {
        Put,
        Delete,
        DeleteRange,
        Expire,
        Check,
        Freeze,
    }

    /// <summary>
    /// Kinds of keys, each of which is hard in its own way for the tree, whose nodes store a common prefix and the next eight bytes of each
    /// key.
    /// </summary>
    public enum Shape
    {
        Scattered,
        Ascending,
        Descending,
        LongPrefix,
        ZerosAndOnes,
        Reserved,
    }

    [Theory]
    [InlineData(256, 3_000, 5)]
    [InlineData(8 << 10, 400, 15)]
    public void The_index_equals_a_sorted_dictionary(int leafBytes, int countMax, int cases) =>
        Property.Check(
            from verb in Gen.Frequency((1, Gen.Constant(Verb.Put)), (2, Gen.Elements(Enum.GetValues<Verb>())))
            from shape in Gen.Elements(Enum.GetValues<Shape>())
            from first in Gen.Choose(0, 2 * countMax)
            from count in Gen.OneOf(Gen.Choose(1, 5), Gen.Choose(1, countMax))
            from bytes in Gen.Frequency((8, Gen.Choose(0, 40)), (2, Gen.Choose(400, 600)), (1, Gen.Elements(8_100, 9_000, 70_000)))
            from expires in Gen.Elements(0, 0, 1, 2, 3)
            select new Step(verb, shape, first, bytes > 600 ? Math.Min(count, 5) : count, bytes, expires),
            steps =>
            {
                using var both = new Both(leafBytes, hasFiles: steps.Length % 3 > 0);
                Array.ForEach(steps, both.Run);
                both.CheckAll();
            },
            cases,
            steps: 40
        );

    [Theory]
    [InlineData(Shape.Scattered)]
    [InlineData(Shape.Ascending)]
    [InlineData(Shape.Descending)]
    [InlineData(Shape.LongPrefix)]
    [InlineData(Shape.ZerosAndOnes)]
    public void A_tree_of_three_levels_grows_and_shrinks_to_nothing(Shape shape)
    {
        using var both = new Both(leafBytes: 128, hasFiles: false);
        both.Run(new(Verb.Put, shape, 0, Numbers, 0, 0));
        Assert.True(both.Keys.BytesNeeded > IndexNode.BranchesMax * IndexNode.BranchesMax * Limits.LeafOverheadBytes);
        foreach (var third in (int[])[1, 0, 2])
        {
            both.CheckAll();
            both.Run(new(Verb.Delete, shape, third * Numbers / 3, Numbers / 3, 0, 0));
        }

        both.CheckAll();
        Assert.Equal(0, both.Keys.BytesNeeded);
    }

    [Fact]
    public void A_replica_whose_tree_is_large_enough_to_be_warmed_gives_the_same_replies()
    {
        using var large = new QueueMachine(PayloadOptions.InMemory with { ChunkBytes = 128 });
        using var small = new QueueMachine();
        var (warmed, plain) = (new Replica(large), new Replica(small));
        for (var first = 0; first < Numbers; first += 600)
        {
            Assert.Equal(QueueStatus.Ok, Do([.. Names(first, 600).Select(static name => QueueOperation.Put(name, name))]));
        }

        Assert.True(large.BytesNeeded > IndexNode.BranchesMax * IndexNode.BranchesMax * Limits.LeafOverheadBytes);
        QueueOperation[] deletes = [.. Names(0, 40).Select(static name => QueueOperation.Delete(name))];
        Assert.Equal(QueueStatus.KeyChanged, Do([.. deletes, QueueOperation.Expect(Name(Shape.Scattered, 50), 0)]));
        Assert.Equal(QueueStatus.QueueUnknown, Do([.. deletes, QueueOperation.Enqueue(new(7), default)]));
        Assert.Equal(QueueStatus.Ok, Do(deletes));
        Assert.Equal(Numbers - deletes.Length, large.KeyCount);
        Assert.True(plain.Snapshot().AsSpan().SequenceEqual(warmed.Snapshot()));

        static IEnumerable<byte[]> Names(int first, int count) => Enumerable.Range(first, count).Select(i => Name(Shape.Scattered, i));

        QueueStatus Do(QueueOperation[] operations)
        {
            var status = warmed.Do(QueueCommand.Transact(operations)).Status;
            Assert.Equal((plain.Do(QueueCommand.Transact(operations)).Status, small.Digest), (status, large.Digest));
            return status;
        }
    }

    private static byte[] Name(Shape shape, int number) =>
        shape switch
        {
            Shape.Scattered => Encoding.UTF8.GetBytes($"{StateHash.Mix((ulong)number, 0):x}"),
            Shape.Ascending => Encoding.UTF8.GetBytes($"up/{number:d12}"),
            Shape.Descending => Encoding.UTF8.GetBytes($"down/{1_000_000 - number}"),
            Shape.LongPrefix => Encoding.UTF8.GetBytes($"{new string('p', 80)}/{number % 3}/{number * 7919 % 100_003}"),
            Shape.ZerosAndOnes => [.. Convert.ToString(number + 2, 2).Skip(1).Select(static bit => bit == '1' ? byte.MaxValue : (byte)0)],
            _ => [.. QueueLimits.ReservedNames, .. Encoding.UTF8.GetBytes($"{number % 40}")],
        };

    private sealed record Step(Verb Verb, Shape Shape, int First, int Count, int Bytes, int Expires);

    private sealed record Stored(byte[] Value, ulong Revision, ulong Expires);

    /// <summary>The model has keys in Latin-1, whose characters have the order of their bytes.</summary>
    private sealed class Both(int leafBytes, bool hasFiles) : IDisposable
    {
        private readonly QueueState _state = new(
            hasFiles
                ? MemoryPayloadFiles.Tiny with
                {
                    CacheBytes = 32 * leafBytes,
                    ChunkBytes = leafBytes,
                }
                : PayloadOptions.InMemory with
                {
                    ChunkBytes = leafBytes,
                }
        );
        private readonly SortedDictionary<string, Stored> _model = [with(StringComparer.Ordinal)];
        private (FrozenLeaves Leaves, Storage.ColdStore.Frozen Cold, (string, ulong)[] Expected)? _frozen;

        public KeyTable Keys => _state.Keys;

        public void Run(Step step)
        {
            var names = Enumerable.Range(step.First, step.Count).Select(number => Name(step.Shape, number)).ToList();
            switch (step.Verb)
            {
                case Verb.Put:
                    names.ForEach(name => Put(name, step));
                    break;
                case Verb.Delete:
                    names.ForEach(Delete);
                    break;
                case Verb.DeleteRange:
                    var start = Text(names[0]);
                    var range = _model.Keys.SkipWhile(key => string.CompareOrdinal(key, start) < 0).Take(step.Count);
                    range.Select(Encoding.Latin1.GetBytes).ToList().ForEach(Delete);
                    break;
                case Verb.Expire:
                    Keys.ExpireAll((ulong)step.Expires);
                    var due = _model.Where(pair => pair.Value.Expires > 0 && pair.Value.Expires <= (ulong)step.Expires).ToList();
                    due.ForEach(pair => _model.Remove(pair.Key));
                    break;
                case Verb.Freeze when _frozen is null:
                    _frozen = (Keys.Leaves.Freeze(), _state.Cold.Freeze(), [.. _model.Select(pair => (pair.Key, pair.Value.Revision))]);
                    break;
                default:
                    CheckAll();
                    break;
            }

            _state.CompactIndexes();
            names.Take(20).ToList().ForEach(CheckKey);
            CheckPrefix(names[0][..(1 + (step.First % names[0].Length))]);
            Assert.Equal(_model.Count, Keys.Count);
            Assert.Equal(_model.Values.Select(one => one.Expires).Where(time => time > 0).DefaultIfEmpty().Min(), Keys.NextDue);
        }

        public void CheckAll()
        {
            var entry = Keys.From([]);
            foreach (var (key, stored) in _model)
            {
                Assert.True(Text(entry.Key) == key && Matches(entry, stored));
                entry = Keys.Next();
            }

            Assert.False(entry.Exists);
            foreach (var (key, stored) in _model)
            {
                Assert.True(Matches(Keys.Find(Encoding.Latin1.GetBytes(key)), stored));
            }

            CheckPrefix([]);
            CheckFrozen();
        }

        public void Dispose() => _state.Dispose();

        private static string Text(ReadOnlySpan<byte> key) => Encoding.Latin1.GetString(key);

        private void Put(byte[] name, Step step)
        {
            var value = new byte[step.Bytes];
            Array.Fill(value, (byte)Keys.Revision);
            Keys.Put(name, value, (ulong)step.Expires, account: 0);
            Keys.EndChange();
            _model[Text(name)] = new(value, Keys.Revision, (ulong)step.Expires);
        }

        private void Delete(byte[] name)
        {
            Assert.Equal(_model.Remove(Text(name)), Keys.Delete(name));
            Keys.EndChange();
        }

        private bool Matches(KeyEntry entry, Stored? stored) =>
            stored is null
                ? !entry.Exists
                : entry.Revision == stored.Revision
                    && entry.Record.Expires == stored.Expires
                    && Keys.ValueOf(entry).SequenceEqual(stored.Value);

        private void CheckKey(byte[] name) => Assert.True(Matches(Keys.Find(name), _model.GetValueOrDefault(Text(name))));

        private void CheckPrefix(byte[] prefix)
        {
            var text = Text(prefix);
            var next = Keys.From(prefix);
            Assert.Equal(_model.Keys.FirstOrDefault(key => string.CompareOrdinal(key, text) >= 0), next.Exists ? Text(next.Key) : null);

            var reserved = Text(QueueLimits.ReservedNames);
            var cost = _model
                .Where(pair =>
                    pair.Key.StartsWith(text, StringComparison.Ordinal) && !pair.Key.StartsWith(reserved, StringComparison.Ordinal)
                )
                .Sum(pair => 42L + pair.Key.Length + pair.Value.Value.Length);
            Assert.Equal(cost, Keys.CostOf([.. prefix, (byte)'*']));
        }

        private void CheckFrozen()
        {
            if (_frozen is var (leaves, cold, expected))
            {
                var found = new List<(string, ulong)>();
                foreach (var number in leaves.Numbers)
                {
                    foreach (var entry in leaves.Read(number, cold))
                    {
                        found.Add((Text(entry.Key), entry.Revision));
                    }
                }

                Assert.True(expected.SequenceEqual(found));
                Keys.Leaves.Release();
                _state.Cold.Release();
                _frozen = null;
            }
        }
    }
}
