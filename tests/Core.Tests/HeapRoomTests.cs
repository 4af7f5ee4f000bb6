namespace Wetware.Core.Tests;

public sealed class HeapRoomTests
{
    [Fact]
    public void Pools_are_trimmed_once_when_the_heap_nears_its_limit_although_nothing_uses_them()
    {
        var (free, trims) = (HeapRoom.FreeBytesMin, 0);
        var room = new HeapRoom(() => Volatile.Read(ref free), () => Interlocked.Increment(ref trims));
        Assert.Equal((false, 0), AfterCollections());

        Volatile.Write(ref free, HeapRoom.FreeBytesMin - 1);
        Assert.Equal((true, 1), AfterCollections());
        Assert.Equal((true, 1), AfterCollections());

        Volatile.Write(ref free, HeapRoom.FreeBytesMin);
        Assert.Equal((false, 1), AfterCollections());

        (bool IsTight, int Trims) AfterCollections()
        {
            // Collect twice, because a finalizer from another test's collection may still be running during the first collection.
            for (var i = 0; i < 2; i++)
            {
                GC.Collect();
                GC.WaitForPendingFinalizers();
            }

            return (room.IsTight, Volatile.Read(ref trims));
        }
    }

    [Fact]
    public void A_small_heap_is_tight_from_the_start() => Assert.True(new HeapRoom(static () => 128L << 20, static () => { }).IsTight);
}
