using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Queue.Storage;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>Lists that share a store keep their bytes, and the store takes no more cells than they need.</summary>
public sealed class CellListTests
{
    private const int Lists = 3;
    private const int CellBytes = 128 << 10;

    private enum Kind
    {
        Add,
        Take,
        FreezeOrRelease,
    }

    [Fact]
    public void Lists_and_their_frozen_copies_have_the_bytes_of_a_model() =>
        Property.Check(
            from kind in Gen.Elements(Kind.Add, Kind.Add, Kind.Take, Kind.Take, Kind.Take, Kind.FreezeOrRelease)
            from list in Gen.Choose(0, Lists - 1)
            from bytes in Gen.Elements(0, 1, CellBytes - 1, CellBytes, CellBytes + 1, 5 * CellBytes)
            select (kind, list, bytes),
            Run,
            cases: 100,
            steps: 80
        );

    [Fact]
    public void A_long_freeze_keeps_only_the_cells_that_it_can_read()
    {
        var (cells, list, bytes) = (new SlabAllocator(CellBytes), default(CellList), new byte[2 * CellBytes]);
        list.Add(bytes, cells);
        cells.Freeze();
        for (var i = 0; i < 100; i++)
        {
            list.Take(bytes, cells);
            list.Add(bytes, cells);
        }

        Assert.Equal(2 * bytes.Length, cells.Bytes);
    }

    [Fact]
    public void An_empty_store_releases_its_pages()
    {
        var (cells, list) = (new SlabAllocator(CellBytes), default(CellList));
        list.Add(new byte[4 << 20], cells);
        cells.Freeze();
        list.Remove(list.Count, cells);
        Assert.Equal(4 << 20, cells.Bytes);
        cells.Release();
        Assert.Equal(0, cells.Bytes);
    }

    private static void Run((Kind Kind, int List, int Bytes)[] steps)
    {
        var (cells, lists, random) = (new SlabAllocator(CellBytes), new CellList[Lists], new Prng(1));
        var model = Array.ConvertAll(lists, static _ => Array.Empty<byte>());
        (SlabAllocator Cells, CellList[] Lists, byte[][] Model)? frozen = null;
        foreach (var (kind, list, count) in steps)
        {
            var bytes = new byte[kind == Kind.Add ? count : Math.Min(count, model[list].Length)];
            if (kind == Kind.Add)
            {
                random.Fill(bytes);
                lists[list].Add(bytes, cells);
                model[list] = [.. model[list], .. bytes];
            }
            else if (kind == Kind.Take)
            {
                lists[list].Take(bytes, cells);
                Assert.True(model[list].AsSpan().StartsWith(bytes));
                model[list] = model[list][bytes.Length..];
            }
            else if (frozen is { } copy)
            {
                Require(copy.Cells, copy.Lists, copy.Model);
                cells.Release();
                frozen = null;
            }
            else
            {
                frozen = (cells.Freeze(), [.. lists], [.. model]);
            }
        }

        Require(cells, lists, model);
    }

    private static void Require(SlabAllocator cells, CellList[] lists, byte[][] model)
    {
        foreach (var (list, expected) in lists.Zip(model))
        {
            var bytes = new byte[list.Count];
            list.CopyTo(bytes, cells);
            Assert.True(bytes.AsSpan().SequenceEqual(expected));
        }
    }
}
