using System.Runtime.InteropServices;

namespace Wetware.Capnp.Tests;

/// <summary>The traversal limit stops messages that amplify, and lets loops read a valid message again and again.</summary>
public sealed class RepeatedReadTests
{
    private const int Rows = 40;
    private const int Columns = 1_000;

    [Theory]
    [InlineData(ElementSize.EightBytes, 100_000)]
    [InlineData(ElementSize.EightBytes, 16)]
    [InlineData(ElementSize.Pointer, 16)]
    [InlineData(ElementSize.Void, 16)]
    public void Nested_loops_pass_and_allocate_nothing(ElementSize size, int segmentWords)
    {
        var grid = Grid(size, segmentWords);
        using var reader = new MessageReader();
        reader.Open(grid);
        Assert.Equal(Rows * Columns, CountCells(reader));

        reader.Open(grid);
        var before = GC.GetAllocatedBytesForCurrentThread();
        CountCells(reader);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    [Fact]
    public void Repeated_reads_count_on_request_and_under_a_lowered_limit()
    {
        Assert.Throws<DecodeException>(() => Count(new() { CountsRepeatedReads = true }));
        Assert.Throws<DecodeException>(() => Count(new() { TraversalWordsMax = 50_000 }));
        Assert.Equal(Rows * Columns, Count(new() { TraversalWordsMax = 50_000, CountsRepeatedReads = false }));

        static int Count(ReaderLimits limits)
        {
            using var reader = new MessageReader(limits);
            reader.Open(Grid(ElementSize.EightBytes, 16));
            return CountCells(reader);
        }
    }

    [Theory]
    [InlineData(ElementSize.EightBytes, Columns)]
    [InlineData(ElementSize.Void, 0)]
    public void Rows_that_share_a_list_are_stopped_between_valid_messages(ElementSize size, int words)
    {
        const int Shared = 500;
        var hostile = new ulong[2 + Shared + words];
        hostile[0] = WirePointer.List(0, ElementSize.InlineComposite, Shared).Word;
        hostile[1] = WirePointer.Struct(Shared, 0, 1).Word;
        for (var i = 0; i < Shared; i++)
        {
            hostile[2 + i] = WirePointer.List(Shared - 1 - i, size, Columns).Word;
        }

        using var reader = new MessageReader();
        for (var round = 0; round < 2; round++)
        {
            reader.OpenSegment(MemoryMarshal.AsBytes(hostile.AsSpan()).ToArray());
            Assert.Contains("traversal limit", Assert.Throws<DecodeException>(() => CountCells(reader)).Message, StringComparison.Ordinal);
            reader.Open(Grid(size, 16));
            Assert.Equal(Rows * Columns, CountCells(reader));
        }
    }

    [Fact]
    public void A_cycle_is_stopped_whatever_the_nesting_limit()
    {
        var cycle = new ulong[1 + Columns];
        cycle[0] = WirePointer.List(0, ElementSize.Pointer, Columns).Word;
        for (var i = 0; i < Columns; i++)
        {
            cycle[1 + i] = WirePointer.List(-1 - i, ElementSize.Pointer, Columns).Word;
        }

        using var reader = new MessageReader(new() { NestingMax = ushort.MaxValue });
        reader.OpenSegment(MemoryMarshal.AsBytes(cycle.AsSpan()).ToArray());
        Assert.Throws<DecodeException>(() => CountCells(reader));
    }

    private static byte[] Grid(ElementSize size, int segmentWords)
    {
        using var builder = new MessageBuilder(segmentWords, segmentWords);
        var rows = builder.Root.InitStructList(new StructSize(1, 2), Rows);
        for (var i = 0; i < Rows; i++)
        {
            rows.GetStruct(i).GetPointer(0).InitList(size, Columns);
            rows.GetStruct(i).GetPointer(1).InitStruct(new StructSize(1, 1)).GetPointer(0).SetText("row");
        }

        return builder.ToArray();
    }

    private static int CountCells(MessageReader reader)
    {
        var cells = 0;
        for (var row = 0; row < reader.Root.GetList().Count; row++)
        {
            for (var column = 0; column < reader.Root.GetList().GetStruct(row).GetPointer(0).GetList().Count; column++)
            {
                cells++;
            }
        }

        return cells;
    }
}
