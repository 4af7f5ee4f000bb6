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
    [Theory]
    [InlineData("0.7.0", 8)]
    [InlineData("0.8.0", 9)]
    public void What_a_release_has_delivered_rightly_is_still_delivered_and_what_it_has_stored_is_read(string release, int level)
    {
        var folder = FolderOf(release);
        using var batches = new Batches();
        batches.Check(types: 100, types =>
        {
            var current = batches.Compile(types);
            var old = current with { Release = folder, Level = level };
            var passages = batches.PassagesOf(types);
            var before = Outcome.Of(old, old, passages);
            var now = Outcome.Of(current, current, passages);
            var upgraded = Outcome.Of(before.ConvertAll(static one => one.Sent), current);
            batches.Count("delivered rightly by the release", before.Count(static one => one.IsEqual));
            foreach (var outcome in before.Where(static one => one.IsEqual))
            {
                batches.Count($"{outcome.Sent.Entrance}");
            }

            batches.Count("by this build", now.Count(static one => one.IsEqual));
            return from i in Enumerable.Range(0, passages.Length)
                where before[i].IsEqual
                from next in new[] { (Outcome: now[i], By: "this build"), (Outcome: upgraded[i], By: release) }
                where !next.Outcome.IsEqual
                select (passages[i].Case, $"sent by {next.By}, {next.Outcome}");
        });

        // Release 0.7.0 takes no state with a cycle.
        Assert.All(Enum.GetValues<Entrance>()[..^1], entrance =>
            Assert.True(batches.CountOf($"{entrance}") > 0, $"the release has passed no {entrance}")
        );
    }

    /// <summary>Release 0.8 does not look into a memory, so it takes members there that it refuses elsewhere.</summary>
    [Fact]
    public void Each_form_of_member_that_the_release_has_delivered_in_a_memory_is_still_delivered()
    {
        using var batches = new Batches();
        string[] unused = ["Random _other# = new()", "Guid _other# = Guid.NewGuid()", "IComparable _other# = Guid.NewGuid()"];
        var forms = unused.Select(static field =>
            MemberForm.Automatic with
            {
                Declaration = $"[NoData] private readonly {field}; {MemberForm.Automatic.Declaration}",
            }
        );
        TypeSpec[] types =
        [
            .. from form in MemberForm.All.Concat(forms).Index()
            from hashing in Enum.GetValues<Hashing>()
            where hashing == Hashing.None || form.Item == MemberForm.Automatic
            let id = (100 * (form.Index + 10)) + (100_000 * (int)hashing)
            let member = new MemberSpec(id + 10, form.Item, form.Item.Only ?? ValueForm.Text)
            select new TypeSpec(id, TypeKind.Class, Creation.Empty, Ancestry.None, hashing, Container.Memory, [member]),
        ];
        var current = batches.Compile(types);
        var old = current with { Release = FolderOf("0.8.0"), Level = 9 };
        var passages = batches.PassagesOf(types);
        var outcomes = Outcome.Of(old, old, passages).Zip(Outcome.Of(current, current, passages));
        var delivered = outcomes.Where(static pair => pair.First.IsEqual).ToArray();
        Assert.All(delivered, static pair => Assert.True(pair.Second.IsEqual, $"{pair.Second}"));
        Assert.Contains(delivered, static pair => pair.Second.Said.Contains("AddJsonConverter for Random", StringComparison.Ordinal));
    }

    [Fact]
    public void Replicas_of_both_releases_agree_at_cluster_level_9()
    {
        var folder = FolderOf("0.8.0");
        using var batches = new Batches();
        batches.Check(types: 100, types =>
        {
            var current = batches.Compile(types) with { Level = 9 };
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
                let problem = FindDivergence(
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
            var packed = ChildProcess.Run(
                "bash",
                [Path.Combine(Build.Folder, "release"), release == "0.7.0" ? "bebc1ca4" : "4c145572", folder]
            );
            Assert.True(packed.Code == 0, packed.Output + packed.Error);
        }

        return folder;
    }

    private static string? FindDivergence(
        TypeSpec type,
        Outcome oldToOld,
        Outcome oldToCurrent,
        Outcome currentToOld,
        Outcome currentToCurrent
    )
    {
        // No machine may use a random id or a clock.
        var isDeterministic = !type.ToString().Contains("fresh id", StringComparison.Ordinal);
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

        if (entrance == Entrance.Command && !(ReadAlike(oldToOld, oldToCurrent) && ReadAlike(currentToOld, currentToCurrent)))
        {
            return $"the replicas read a command differently: {oldToOld} and {oldToCurrent}; {currentToOld} and {currentToCurrent}";
        }

        // That release keeps the hash code that a constructor has computed in another process, also from its own snapshots.
        var keepsHashes = type.ToString().Contains("InConstructor", StringComparison.Ordinal);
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

        return oldToOld.IsEqual && !currentToOld.IsEqual ? $"the release cannot take what this build has written: {currentToOld}" : null;

        static bool ReadAlike(Outcome one, Outcome other) =>
            (one.Refusal is null) == (other.Refusal is null) && one.Differences.SequenceEqual(other.Differences);
    }
}
