using Wetware.Host.Services.Machines.Runner;

namespace Wetware.Host.Tests.Machines;

public sealed class StallWarningTests
{
    [Fact]
    public void A_slow_digest_causes_a_warning_unless_it_is_the_first()
    {
        using var log = new Warnings();
        var stalls = new Stalls("first-digest", TimeProvider.System, log);

        stalls.EndDigest(stalls.Now - Limits.ReportedStallMin, isServing: true);
        Assert.Empty(log.Lines);

        stalls.EndDigest(stalls.Now - Limits.ReportedStallMin, isServing: true);
        Assert.Contains("during a digest", Assert.Single(log.Lines), StringComparison.Ordinal);
    }
}
