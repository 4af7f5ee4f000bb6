namespace Wetware.Core.Tests;

public sealed class ByteArraysTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(17)]
    [InlineData(16 * 1024)]
    [InlineData((16 * 1024) + 1)]
    [InlineData(64 * 1024)]
    [InlineData((1 << 20) + 24)]
    public void An_array_has_the_requested_size_and_little_more(int length)
    {
        var array = ByteArrays.Rent(length);
        Assert.InRange(array.Length, length, Math.Max(length * 5 / 4, 16 * 1024));
        ByteArrays.Return(array);
    }

    [Fact]
    public void The_small_arrays_of_a_wide_stream_are_used_again()
    {
        var window = Enumerable.Range(0, 500).Select(static _ => ByteArrays.Rent(1100)).ToArray();
        Array.ForEach(window, ByteArrays.Return);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < window.Length; i++)
        {
            window[i] = ByteArrays.Rent(1100);
        }

        // Concurrent tests can take a few arrays from the shared pool, so allow some allocations.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 50 * 2048);
        Assert.Equal(window.Length, window.Distinct().Count());
    }

    [Fact]
    public void A_burst_of_large_arrays_leaves_a_limited_number_of_bytes()
    {
        const int Length = 1 << 20;
        var burst = Enumerable.Range(0, (int)(ByteArrays.KeptBytesMax / Length) + 10).Select(static _ => ByteArrays.Rent(Length)).ToArray();
        Array.ForEach(burst, ByteArrays.Return);
        Assert.InRange(ByteArrays.KeptBytes, Length, ByteArrays.KeptBytesMax);
        Assert.Contains(ByteArrays.Rent(Length), burst);
        ByteArrays.Clear();
        Assert.Equal(0, ByteArrays.KeptBytes);
    }
}
