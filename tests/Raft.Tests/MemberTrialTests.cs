using Wetware.Fuzz.Raft.Members;
using Wetware.Testing;

namespace Wetware.Raft.Tests;

public sealed class MemberTrialTests
{
    [Fact]
    public void AMemberAloneAgreesWithItsModels()
    {
        var seed = Property.Seed();
        Assert.All(Enumerable.Range(0, 3), i => Assert.Null(MemberFuzz.Try(seed + (ulong)i)));
    }

    [Fact]
    [Long]
    public void NoRollbackElectsALeaderWithoutCommittedEntries()
    {
        var seed = Property.Seed();
        Assert.All(Enumerable.Range(0, 20_000), i => new RollbackTrial(seed + (ulong)i).Run());
    }
}
