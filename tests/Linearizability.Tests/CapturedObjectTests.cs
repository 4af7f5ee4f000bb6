using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>What a test's function captures starts anew in each run, or the pass names it.</summary>
public sealed class CapturedObjectTests
{
    private readonly Connections _connections = new();

    [Fact]
    public void A_race_at_the_first_use_of_a_field_is_found() =>
        Fails(
            async () => Assert.Single((await Task.WhenAll(Task.Run(_connections.Get), Task.Run(_connections.Get))).Distinct()),
            Small with
            {
                Programs = 20,
            }
        );

    [Fact]
    public void Fields_and_variables_start_anew_unless_the_test_wants_to_keep_them()
    {
        var runs = 0;
        Assert.DoesNotContain(Passes(UseAsync).Unchecked, IsCaptured);
        Assert.Contains(
            "the captured runs kept its state",
            Fails(UseAsync, Small with { Accepts = GapKinds.CapturedObject }),
            StringComparison.Ordinal
        );

        Task UseAsync() => Task.Run(() => Assert.Equal((0, true), (runs++, _connections.Ports.Add(80))));
    }

    [Fact]
    public void A_stream_and_a_collection_that_the_test_reads_afterwards_keep_their_state_and_are_named()
    {
        using var log = new MemoryStream();
        var (seen, id) = (new HashSet<int>(), 0);
        var summary = Passes(() =>
        {
            log.WriteByte(1);
            return Task.Run(() => Assert.True(seen.Add(++id)));
        });
        Assert.Equal(summary.Runs, seen.Count);
        Assert.Equal(["id", "log (with a MemoryStream)", "seen"], summary.Unchecked.Where(IsCaptured).Select(static gap => gap.Name));
    }

    private static bool IsCaptured(Gap gap) => gap.Kind == GapKinds.CapturedObject;

    private sealed class Connections
    {
        private object? _one;

        public HashSet<int> Ports { get; } = [];

        public object Get() => _one ??= new();
    }
}
