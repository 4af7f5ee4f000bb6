using System.Collections;
using System.Collections.Concurrent;
using System.Text;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>Other threads run between the calls that the base library makes on a shared object, and can hold its locks.</summary>
public sealed class LibraryCallTests
{
    private static readonly ExploreOptions s_search = Brief with { Programs = 300, ShrinkSchedules = 0 };

    [Theory]
    [InlineData("ToList")]
    [InlineData("OrderBy")]
    [InlineData("constructor")]
    [InlineData("AddRange")]
    [InlineData("spread")]
    [InlineData("read-only view")]
    [InlineData("SortedList")]
    public void A_copy_of_a_growing_dictionary_is_found(string way) =>
        Assert.StartsWith("not linearizable", Fails(CopyOf(way), s_search), StringComparison.Ordinal);

    [Theory]
    [InlineData("ToArray")]
    [InlineData("Values")]
    public void Its_own_snapshots_pass(string way) => Passes(CopyOf(way));

    [Fact]
    public void A_thread_may_hold_the_lock_of_a_synchronized_wrapper()
    {
        Passes(
            Linearizable
                .Of(() => TextWriter.Synchronized(new CountingWriter()))
                .Operation(writer => writer.Write('a'))
                .Operation(writer => Scenarios.Locked(writer, () => writer.Write("bc")))
                .Operation(_ => Scenarios.Locked(Console.Out, () => Console.Out.Write("")))
                .Operation(_ => Console.Write(""))
                .Invariant(writer => writer.Encoding.Equals(Encoding.UTF8))
        );
        Passes(
            Linearizable
                .Of(() => ArrayList.Synchronized(ArrayList.Repeat(0, 1)))
                .Operation(list => list.Add(1))
                .Operation(list => Scenarios.Locked(list.SyncRoot, () => list.AddRange(new[] { list.Add(2) })))
        );
    }

    private static Linearizable<ConcurrentDictionary<int, int>> CopyOf(string way) =>
        Linearizable
            .Of(() => new ConcurrentDictionary<int, int>())
            .Operation((ConcurrentDictionary<int, int> all, int key) => all.TryAdd(key, 0))
            .Operation(all => Count(all, way));

    private static int Count(ConcurrentDictionary<int, int> all, string way)
    {
        List<KeyValuePair<int, int>> copy = [];
        switch (way)
        {
            case "ToList":
                return all.ToList().Count;
            case "OrderBy":
                return all.OrderBy(pair => pair.Key).ToArray().Length;
            case "constructor":
                return new List<KeyValuePair<int, int>>(all).Count;
            case "AddRange":
                copy.AddRange(all);
                return copy.Count;
            case "spread":
                copy = [.. all];
                return copy.Count;
            case "read-only view":
                return all.AsReadOnly().ToList().Count;
            case "SortedList":
                return new SortedList<int, int>(all).Count;
            case "Values":
                return all.Values.ToList().Count;
            default:
                return all.ToArray().Length;
        }
    }

    private sealed class CountingWriter : TextWriter
    {
        private int _letters;

        public override Encoding Encoding => _letters < 0 ? Encoding.ASCII : Encoding.UTF8;

        public override void Write(char value) => Interlocked.Increment(ref _letters);
    }
}
