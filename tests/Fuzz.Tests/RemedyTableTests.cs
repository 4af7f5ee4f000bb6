using Wetware.Fuzz.EndToEnd.Drills;
using Wetware.Fuzz.Mutants;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.Tests;

/// <summary>Printed advice is tested. The drills themselves run in <c>fuzz cluster</c>.</summary>
public sealed class RemedyTableTests
{
    /// <summary>Only the log of an early release has unreadable entries, so <c>InterruptedTests</c> follows that advice.</summary>
    [Fact]
    public void Each_kind_of_condition_has_a_drill() =>
        Assert.Equal(
            [ConditionKind.MachineUnreadableEntries],
            Enum.GetValues<ConditionKind>().Except(RemedyTable.Rows.Select(static row => row.Kind))
        );

    [Fact]
    public void Each_of_these_drills_is_run()
    {
        var mix = File.ReadAllText(Path.Combine(Sources.Root(), "fuzz", "EndToEnd", "DefaultMix.cs"));
        Assert.All(RemedyTable.Rows, row => Assert.Contains($"Drills.{row.Drill}Async,", mix, StringComparison.Ordinal));
    }
}
