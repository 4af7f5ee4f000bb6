using Wetware.Protocol.Members;

namespace Wetware.Host.Tests.Consensus;

/// <summary>
/// The advice of a node about lost voters and folders must never cause further loss. <c>Cli.Tests/Members</c> follows the advice and shows
/// that it works.
/// </summary>
public class QuorumAdviceTests
{
    [Theory]
    [InlineData(1, "no leader yet")]
    [InlineData(2, "Only if 1 or more of them are gone for good")]
    [InlineData(3, "Only if 2 or more of them are gone for good")]
    [InlineData(5, "Only if 3 or more of them are gone for good")]
    public void Recovery_is_advised_only_if_a_majority_is_lost(int voters, string says) =>
        Assert.Contains(says, QuorumAdvice.WithoutLeader(voters), StringComparison.Ordinal);
}
