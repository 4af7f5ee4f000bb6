using Wetware.Fuzz.Log;
using Wetware.Testing;

namespace Wetware.Raft.Tests.Log;

public sealed class LogTrialTests
{
    [Fact]
    public void A_log_alone_agrees_with_its_models()
    {
        var seed = Property.Seed();
        Assert.All(Enumerable.Range(0, 5), i => Assert.Null(LogFuzz.Try(seed + (ulong)i)));
    }
}
