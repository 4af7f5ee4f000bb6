using Wetware.Cli.Health;
using Wetware.Core;
using Wetware.Host.Health;
using Wetware.Protocol;

namespace Wetware.Cli.Tests.Compatibility;

/// <summary>The health of nodes that report no conditions.</summary>
public sealed class RemoteHealthTests
{
    [Fact]
    public void The_status_of_an_older_release_gives_the_same_verdicts()
    {
        var old = new GroupStatus
        {
            Group = new(1),
            Node = new(2),
            Leader = new(2),
            IsReady = true,
        };
        GroupStatus[] cases =
        [
            old,
            old with
            {
                Note = "this node stores no commands: no space is left on its disk",
            },
            old with
            {
                IsReady = false,
            },
            old with
            {
                Leader = NodeId.None,
            },
        ];
        Assert.Equal(Enum.GetValues<HealthState>(), cases.Select(static one => RemoteHealth.Of([one]).State));
    }
}
