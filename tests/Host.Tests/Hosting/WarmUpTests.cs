namespace Wetware.Host.Tests.Hosting;

/// <summary>Nobody waits for the warm-up of a node, so nobody else would notice that it fails.</summary>
public sealed class WarmUpTests
{
    [Fact]
    public void It_gets_as_far_as_a_published_message() => Assert.True(WarmUp.Run());
}
