using Wetware.Wasm.Runtime;

namespace Wetware.Wasm.Tests;

public class GarbagePaceTests
{
    [Theory]
    [InlineData(6 << 20, 10, 200, 800)]
    [InlineData(1 << 10, 10, 200, 0)]
    [InlineData(6 << 20, 900, 200, 0)]
    [InlineData(6 << 20, 1, 2, 0)]
    public void Guests_rest_only_if_their_garbage_keeps_the_process_in_long_pauses(int bytes, int run, int pause, int rest)
    {
        var pace = new GarbagePace();
        for (var round = 1; round < 5; round++)
        {
            Assert.Equal(rest, pace.Rest(bytes, (round * (run + pause + rest)) - rest, round * pause));
        }
    }
}
