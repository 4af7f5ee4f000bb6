using System.Text;
using Wetware.Tooling.Processes;
using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>
/// The generated types on the packages of earlier releases. Their assemblies are in a folder for each release, within the one that
/// <c>WW_RELEASES</c> names, or else within <c>artifacts/releases</c>. A missing release is packed from its commit.
/// </summary>
[Long]
public sealed class ReleasedTypeTests
{
    private static readonly Dictionary<string, string> s_commits = new(StringComparer.Ordinal)
    {
        ["0.7.0"] = "bebc1ca4",
        ["0.8.0"] = "4c145572",
        ["0.9.0"] = "d4307e80e",
    };

    private static readonly string[] s_random = ["fresh id", "creation time"];
    private static readonly string[] s_varying = ["InConstructor", "ConcurrentDictionary"];

    [Theory]
    [InlineData("0.7.0", 8)]
    [InlineData("0.8.0", 9)]
    [InlineData("0.9.0", 10)]
    public void What_a_release_has_delivered_rightly_is_read_equal_once_the_types_have_their_remedies(string release, int level)
    {
        var folder = FolderOf(release);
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

    [Theory]
    [InlineData("0.9.0", 10)]
    public void Replicas_of_both_releases_agree_at_the_level_of_the_older(string release, int level)
    {
        var folder = FolderOf(release);
        using var batches = new Batches();
        batches.Check(types: 100, types =>
        {
            var current = batches.Compile(types) with { Level = level };
            var old = current with { Release = folder };
            var passages = batches.PassagesOf(types);
            var (sentByOld, sentByCurrent) = (old.Send(passages), current.Send(passages));
            var oldToOld = Outcome.Of(sentByOld, old);
            var oldToCurrent = Outcome.Of(sentByOld, current);
            var currentToOld = Outcome.Of(sentByCurrent, old);
            var currentToCurrent = Outcome.Of(sentByCurrent, current);
            batches.Count(
                "compared hashes",
                sentByOld.Zip(sentByCurrent).Sum(static pair => pair.First.Hashes.Keys.Intersect(pair.Second.Hashes.Keys).Count())
            );
            batches.Count("hashes of the release", sentByOld.Sum(static one => one.Hashes.Count));
            return from i in Enumerable.Range(0, passages.Length)
                where !currentToCurrent[i].BreaksRule
                // That release does not start with such a union.
                where oldToOld[i].Refusal?.Contains("cannot classify union", StringComparison.Ordinal) != true
                let problem = FindDivergence(
                    level,
                    types.Single(type => type.Case == passages[i].Case),
                    oldToOld[i],
                    oldToCurrent[i],
                    currentToOld[i],
                    currentToCurrent[i]
                )
                where problem is not null
                select (passages[i].Case, problem);
        });
    }

    private static string FolderOf(string release)
    {
        var releases = Environment.GetEnvironmentVariable("WW_RELEASES") ?? Path.Combine(Build.Folder, "..", "..", "artifacts", "releases");
        var folder = Path.GetFullPath(Path.Combine(releases, release));
        if (!Directory.Exists(folder))
        {
            var packed = ChildProcess.Run("bash", [Path.Combine(Build.Folder, "release"), s_commits[release], folder]);
            Assert.True(packed.Code == 0, packed.Output + packed.Error);
        }

        return folder;
    }

    private static string? FindDivergence(
        int level,
        TypeSpec type,
        Outcome oldToOld,
        Outcome oldToCurrent,
        Outcome currentToOld,
        Outcome currentToCurrent
    )
    {
        // No machine may use a random id or a clock.
        var isDeterministic = !s_random.Any(form => type.ToString().Contains(form, StringComparison.Ordinal));
        var entrance = oldToOld.Sent.Entrance;
        if (entrance is Entrance.Reply or Entrance.Publish && (oldToOld.Sent.Refusal is null) != (currentToOld.Sent.Refusal is null))
        {
            return $"only one replica refuses the {entrance}: '{oldToOld.Sent.Refusal}' and '{currentToOld.Sent.Refusal}'";
        }

        if (
            isDeterministic
            && oldToOld.Sent.Hashes.FirstOrDefault(one => currentToOld.Sent.Hashes.GetValueOrDefault(one.Key, one.Value) != one.Value).Key
                is { } member
        )
        {
            return $"after the {entrance}, the hashes of {member} differ";
        }

        // The hash codes of strings differ between processes, and with them the order of some collections.
        var hasSameBytes = level >= 10 && isDeterministic && !s_varying.Any(one => type.ToString().Contains(one, StringComparison.Ordinal));
        if (hasSameBytes && (oldToOld.Sent.Refusal ?? currentToOld.Sent.Refusal) is null && !AreSame(oldToOld.Sent, currentToOld.Sent))
        {
            return $"the {entrance} differs: {Encoding.UTF8.GetString(oldToOld.Sent.Bytes)} and {Encoding.UTF8.GetString(currentToOld.Sent.Bytes)}";
        }

        // An earlier release computes a constructor's hash code again only without the remedy, which is how its replicas have the type.
        var keepsHashes = type.ToString().Contains("InConstructor", StringComparison.Ordinal);
        if (
            entrance == Entrance.Command
            && !keepsHashes
            && !(ReadAlike(oldToOld, oldToCurrent) && ReadAlike(currentToOld, currentToCurrent))
        )
        {
            return $"the replicas read a command differently: {oldToOld} and {oldToCurrent}; {currentToOld} and {currentToCurrent}";
        }

        // That release keeps the hash code that a constructor has computed in another process, also from its own snapshots.
        var shown = currentToOld.Differences.Where(path =>
            path.StartsWith("probe", StringComparison.Ordinal)
            && !currentToOld.Names(path)
            && !(keepsHashes && path.Split(' ')[^1] is "hash" or "found")
        );
        if (
            entrance is Entrance.Snapshot or Entrance.GraphSnapshot
            && currentToCurrent.IsEqual
            && (currentToOld.Refusal is not null || shown.Any())
        )
        {
            return $"only the release loads another state from this build's snapshot: {currentToOld}";
        }

        // This build may refuse what is not replicated: a message, a request, an answer or a snapshot.
        return oldToOld.IsEqual && currentToOld is { Sent.Refusal: null, IsEqual: false }
            ? $"the release cannot take what this build has written: {currentToOld}"
            : null;

        // A client now puts the names of its enums before a request that is no object.
        static bool AreSame(Passage old, Passage current) =>
            old.Hashes.Count == current.Hashes.Count
            && old.Headers.SequenceEqual(current.Headers)
            && (current.Bytes is [(byte)'#', ..] ? current.Bytes.EndsWith(old.Bytes) : current.Bytes.SequenceEqual(old.Bytes));

        static bool ReadAlike(Outcome one, Outcome other) =>
            (one.Refusal is null) == (other.Refusal is null) && one.Differences.SequenceEqual(other.Differences);
    }
}
