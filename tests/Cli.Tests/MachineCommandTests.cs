using Wetware.Cli.Administration;
using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Cli.Tests;

public sealed class MachineCommandTests
{
    [Fact]
    public void The_list_names_the_members_that_a_version_waits_for_and_keeps_errors_on_one_line()
    {
        NodeId[] nodes = [new(1UL << 60), new(2UL << 60)];
        MachineReplicaInfo[] replicas =
        [
            new(nodes[0])
            {
                IsLeader = true,
                Version = 2,
                Commands = 9,
            },
            new(nodes[1])
            {
                Version = 1,
                Commands = 7,
                Trouble = "bad\nline",
                Severity = Protocol.Health.ConditionSeverity.Error,
            },
        ];

        var lines = MachineCommand.Table([new("ledger", new(2), 1, replicas), new("new", new(3), 0, [])]).ToArray();

        Assert.Equal(3, lines.Length);
        Assert.Equal(
            $"ledger   2      1        9         {nodes[0]}* {nodes[1]}  version 2 waits for {nodes[1]}; {nodes[1]}: bad\\x0aline; two replicas survive no failure",
            lines[1]
        );
        Assert.EndsWith("  starting", lines[2], StringComparison.Ordinal);
    }
}
