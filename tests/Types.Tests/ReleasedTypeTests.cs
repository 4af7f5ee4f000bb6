using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>The generated types, as the packages of earlier releases write them.</summary>
[Long]
public sealed class ReleasedTypeTests
{
    [Theory]
    [InlineData("0.7.0", 8)]
    [InlineData("0.8.0", 9)]
    [InlineData("0.9.0", 10)]
    public void What_a_release_has_delivered_rightly_is_read_equal_once_the_types_have_their_remedies(string release, int level)
    {
        var folder = Releases.FolderOf(release);
        using var batches = new Batches();
        batches.Check(types: 100, types =>
        {
            var (unchanged, remedied) = (batches.Compile(types, isRemedied: false), batches.Compile(types));
            var old = unchanged with { Release = folder, Level = level };
            var before = Outcome.Of(old, old, batches.PassagesOf(types)).FindAll(static one => one.IsEqual);
            before.ForEach(one => batches.Count($"{one.Sent.Entrance}"));
            var stored = before.ConvertAll(static one => one.Sent);

            // A command is replayed by the rules of its own level. Some types have only a converter as their remedy.
            var outcomes =
                from build in new[] { unchanged, remedied, remedied with { Level = level } }
                from outcome in Outcome.Of(stored, build)
                let mustArrive = build != unchanged && types.Single(type => type.Case == outcome.Sent.Case).IsWhole
                where !outcome.IsEqual && (mustArrive || !outcome.BreaksRule)
                select (outcome.Sent.Case, $"read at level {build.Level}{(build == unchanged ? " without remedies" : "")}, {outcome}");
            return [.. outcomes];
        });

        // Release 0.7.0 takes no state with a cycle.
        Assert.All(Enum.GetValues<Entrance>()[..^1], entrance =>
            Assert.True(batches.CountOf($"{entrance}") > 0, $"the release has passed no {entrance}")
        );
    }
}
